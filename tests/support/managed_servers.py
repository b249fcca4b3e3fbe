"""A database and a broker with the rights and limits that a hosting provider gives, on the tests' own servers."""
import contextlib
import os
import pathlib
import re
import secrets
import threading
import urllib.parse

import psycopg2

from support.world import eval_on_broker

PROVIDERS_OBJECTS = """
    create schema provider; create table provider.schema_migrations (version text);
    create table public.provider_heartbeat (at timestamptz)"""


class ManagedServers:
    """One login without CREATEROLE owns a database with the locale C. One broker user without tags has its own virtual
    host. `name` is the name of all four. `peak_connections` is the highest sample of connections()."""

    def __init__(self, connections=22):
        self.name, self.password = "tenant_" + secrets.token_hex(6), secrets.token_hex(16)
        self.database_url, self.amqp_url = map(self._tenant_url, ("TEST_DATABASE_URL", "TEST_AMQP_URL"))
        self.peak_connections = 0
        self._limit = connections
        self._closing = threading.Event()
        self._sampler = threading.Thread(target=self._sample, daemon=True)

    def __enter__(self):
        # It is connected to another database, so that it takes none of the tenant's connections.
        self._provider = psycopg2.connect(os.environ["TEST_DATABASE_URL"])
        self._provider.autocommit = True
        self._as_provider(f"create role {self.name} login password '{self.password}'")
        self._as_provider(f"create database {self.name} owner {self.name} template template0 encoding UTF8 locale 'C'")
        self.limit_database(self._limit)
        self.sql(PROVIDERS_OBJECTS)
        self._on_broker(
            f'rabbit_vhost:add(N, By), ok = rabbit_auth_backend_internal:add_user(N, <<"{self.password}">>, By),'
            'ok = rabbit_auth_backend_internal:set_permissions(N, N, <<".*">>, <<".*">>, <<".*">>, By)'
        )
        self._sampler.start()
        return self

    def __exit__(self, *_):
        self._closing.set()
        self._sampler.join()
        self._as_provider(f"drop database {self.name} with (force)")
        for (role,) in self._as_provider(f"select rolname from pg_roles where starts_with(rolname, '{self.name}')"):
            self._as_provider(f"drop role {role}")
        self._provider.close()
        self._on_broker("rabbit_vhost:delete(N, By), rabbit_auth_backend_internal:delete_user(N, By)")

    def sql(self, text, *params):
        """Runs as a superuser in the tenant's database. Meanwhile it counts towards the limit."""
        with contextlib.closing(psycopg2.connect(os.environ["TEST_DATABASE_URL"], dbname=self.name)) as connection:
            connection.autocommit = True
            return _rows(connection, text, params)

    def connections(self):
        query = f"select count(*) from pg_stat_activity where usename = '{self.name}' and leader_pid is null"
        return self._as_provider(query)[0][0]

    def refused_connections(self):
        """The limit caps every sample, so only this count proves that the programs kept within it."""
        log = pathlib.Path(os.environ["TEST_SERVERS_DIR"], "pg.log").read_text(errors="replace")
        return sum(log.count(f'too many connections for {kind} "{self.name}"') for kind in ("database", "role"))

    def limit_database(self, connections):
        self._as_provider(f"alter database {self.name} connection limit {connections}")

    def limit_broker(self, connections=-1, queues=-1):
        limits = f'[{{<<"max-connections">>, {connections}}}, {{<<"max-queues">>, {queues}}}]'
        self._on_broker(f"ok = rabbit_vhost_limit:set(N, {limits}, By)")

    def queues(self):
        return self._count_on_broker("rabbit_amqqueue:list(N)")

    def broker_connections(self):
        return self._count_on_broker("rabbit_connection_tracking:list(N)")

    def broker_connection_names(self):
        """Sorted. A connection that closes meanwhile is left out."""
        names = self._on_broker(
            "[binary_to_list(Name) || Pid <- rabbit_networking:local_connections(),"
            " [{_, Host}, {_, Client}] <- [catch rabbit_reader:info(Pid, [vhost, client_properties])], Host =:= N,"
            ' {<<"connection_name">>, _, Name} <- Client]'
        )
        return sorted(re.findall(r'"(.*?)"', names))

    def _count_on_broker(self, items):
        return int(self._on_broker(f"length({items})").strip("{ok,} \n"))

    def _on_broker(self, expressions):
        return eval_on_broker(f'N = <<"{self.name}">>, By = <<"tests">>, {expressions}.')

    def _tenant_url(self, variable):
        server = urllib.parse.urlsplit(os.environ[variable])
        return f"{server.scheme}://{self.name}:{self.password}@{server.hostname}:{server.port}/{self.name}"

    def _as_provider(self, text):
        return _rows(self._provider, text, ())

    def _sample(self):
        while not self._closing.wait(0.1):
            self.peak_connections = max(self.peak_connections, self.connections())


def _rows(connection, text, params):
    with connection.cursor() as cursor:
        cursor.execute(text, params or None)
        return cursor.fetchall() if cursor.description is not None else []
