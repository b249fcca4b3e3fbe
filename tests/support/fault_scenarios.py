"""The game day's FAULT_SCENARIOS (integration/test_game_day.py), and the adapter that applies them to a World."""
import contextlib
import http.server
import json
import select
import signal
import socket
import ssl
import struct
import subprocess
import threading
import urllib.parse

import psycopg2
from support.world import BOT_TOKEN, DAEMONS, ROOT, eventually, control_servers, services, eval_on_broker, wait
from game_day import COMMON_SCENARIOS, FaultScenario, eval_on_passes_queue

HOUR = 3600


class FaultyProxy:
    """A TCP proxy that can cut its connections or silently drop data."""

    def __init__(self, url):
        self.upstream = urllib.parse.urlsplit(url)
        self.is_cut = self.is_silent = False
        self.open = []
        self.writes = 0  # the chunks that clients have sent
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = urllib.parse.urlunsplit(
            self.upstream._replace(
                netloc=self.upstream.netloc.replace(f":{self.upstream.port}", f":{self.listener.getsockname()[1]}")
            )
        )
        threading.Thread(target=self.serve, daemon=True).start()

    def serve(self):
        while True:
            client, _ = self.listener.accept()
            try:
                server = None if self.is_cut else socket.create_connection((self.upstream.hostname, self.upstream.port))
            except OSError:  # the server is down, too
                server = None
            if not server:
                client.close()
                continue
            self.open += [client, server]
            threading.Thread(target=self.forward, args=(client, server), daemon=True).start()

    def forward(self, client, server):
        with contextlib.suppress(OSError, ValueError):
            while True:
                for end in select.select([client, server], [], [])[0]:
                    while self.is_silent:
                        wait(0.1)
                    data = end.recv(65536)
                    if not data:
                        raise OSError
                    self.writes += end is client
                    (server if end is client else client).sendall(data)
        client.close()
        server.close()

    def cut(self, is_on):
        self.is_cut = is_on
        for end in self.open if is_on else []:
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def silence(self, is_on):
        self.is_silent = is_on


class SimulatedHost:
    """The simulated clock and disk of a program started with `environment`."""

    def __init__(self, folder, name="machine"):
        self.library, self.state = folder / f"{name}.so", folder / name
        subprocess.run(
            ["cc", "-shared", "-fPIC", "-O1", "-o", self.library, ROOT / "tests/sabotage.c"], check=True, timeout=120
        )
        self.state.write_bytes(bytes(16))

    def environment(self):
        return {"LD_PRELOAD": str(self.library), "SABOTAGE": str(self.state)}

    def put(self, seconds_ahead=0, disk_is_full=False):
        with open(self.state, "r+b") as file:
            file.write(struct.pack("qq", seconds_ahead, disk_is_full))


class System:
    """The `system` object of game_day.py. `lines` has the FaultyProxy of the "database" and of the "broker", and `ask`
    queries Prometheus. Every `pace` seconds, the next of the (student, lesson) `pairs` is passed."""

    eventually = staticmethod(eventually)

    def __init__(self, world, machine, lines, ask, pairs, pace):
        self.world, self.machine, self.lines, self.ask, self.prefix = world, machine, lines, ask, world.prefix
        self.database_machine = SimulatedHost(world.log_dir, "database-machine")
        self.done, self.is_over = [], threading.Event()
        self.held = []  # connections
        ports = {
            f"ADMIN_PORT_{services.env_var_name(name)}": str(port)
            for name, port in world.admin_ports.items()
            if name in services.daemons()
        }
        self.settings = {
            **machine.environment(),
            **ports,
            "APP_URL": world.gateway_url,
            "TELEGRAM_BOT_TOKEN": BOT_TOKEN,
            "TELEGRAM_API_URL": world.sandbox_url,
        }
        self.students = threading.Thread(target=self.simulate_students, args=(pairs, pace))
        self.students.start()

    # ---- students
    def simulate_students(self, pairs, pace):
        for pair in pairs:
            if self.is_over.wait(pace):
                break
            self.world.pass_lesson(*pair)
            self.done.append(pair)

    def passed(self):
        return set(self.done)

    def are_unlocked(self, lessons):
        return lessons <= set(
            self.world.sql(
                "select u.stepik_user_id, g.lesson_id from access.v_grants g join accounts.v_users u using (user_id)"
                " where g.state = 'confirmed'"
            )
        )

    def end(self):
        self.is_over.set()
        self.students.join(120)
        assert not self.students.is_alive(), "the students have not stopped"

    # ---- alerts
    def is_alert_firing(self, scenario):
        if not scenario.is_alert:
            return (
                scenario.page.lower() in (findings := self.doctor())
                and scenario.about in findings[scenario.page.lower()]
            )
        return any(
            scenario.about in " ".join(found["metric"].values())
            for found in self.ask("query", query=f'ALERTS{{alertname="{scenario.page}"}}')["result"]
        )

    def doctor(self):
        """{runbook section: finding}"""
        output = json.loads(self.world.ctl("doctor", "--json", check=False, env=self.settings).stdout)
        out = {}
        for found in output["findings"]:
            out.setdefault(found["runbook"].split("#")[1], []).append(found["message"])
        return {page: "; ".join(messages) for page, messages in out.items()}

    # ---- fault injection
    def signal(self, name, number):
        (self.world.keeper if name == "keep-queues" else self.world.processes[name]).send_signal(number)

    def kill(self, name):
        self.world.stop(name, signal.SIGKILL)

    def start(self, name):
        daemon, settings = self.world.started[name]
        self.world.start(daemon, name, ready=False, **settings)

    def servers(self, verb):
        control_servers(verb, **(self.database_machine.environment() if verb.endswith("database") else {}))

    def eval_on_broker(self, expression):
        return eval_on_broker(expression)

    def fault(self, target, kind, **more):
        self.world.control("POST", "/faults", {"target": target, "kind": kind, "share": 1, **more})

    def clear_faults(self):
        self.world.control("DELETE", "/faults")

    def ctl(self, *args):
        self.world.ctl(*args)

    def connect(self):
        self.held.append(psycopg2.connect(self.world.database_url()))
        return self.held[-1].cursor()

    def use_up_connections(self):
        (maximum,) = self.world.sql("select current_setting('max_connections')::int")[0]
        while (
            self.world.sql("select count(*) from pg_stat_activity where backend_type = 'client backend'")[0][0]
            < maximum * 0.93
        ):
            self.connect()

    def release_connections(self):
        for connection in self.held:
            connection.close()
        self.held = []

    def serve_certificate(self, days):
        """Serves a TLS certificate that expires in `days`."""
        key, certificate = (self.machine.state.with_name(name) for name in ("key.pem", "certificate.pem"))
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-days",
                str(days),
                "-subj",
                "/CN=localhost",
                "-addext",
                "subjectAltName=DNS:localhost",
                "-keyout",
                key,
                "-out",
                certificate,
            ],
            check=True,
            capture_output=True,
        )

        class Site(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                self.send_header("Content-Length", "0")
                self.end_headers()

            def log_message(self, *_):
                pass

        site = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Site)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        site.socket = context.wrap_socket(site.socket, server_side=True)
        threading.Thread(target=site.serve_forever, daemon=True).start()
        self.settings.update(APP_URL=f"https://localhost:{site.server_port}", SSL_CERT_FILE=str(certificate))


def record_backups(world, age):
    world.sql(
        "insert into accounts.backups (kind, succeeded_at, problem) select kind, now() - %s::interval, '' from unnest('{backup,proof}'::text[]) kind"
        " on conflict (kind) do update set succeeded_at = excluded.succeeded_at",
        age,
    )


def unbind_queue(system):
    system.signal("keep-queues", signal.SIGSTOP)
    eval_on_passes_queue(
        system,
        '[rabbit_binding:remove(B, <<"game day">>) || B <- rabbit_binding:list_for_destination(amqqueue:get_name(Q))]',
    )


def do_nothing(_):
    pass


def clear_faults(system):
    system.clear_faults()


def release_connections(system):
    system.release_connections()


def kill_scenario(daemon):
    return FaultScenario(
        f"{daemon} is killed and not restarted",
        "DaemonDown",
        daemon,
        20,
        lambda system: system.kill(daemon),
        lambda system: system.start(daemon),
    )


FAULT_SCENARIOS = [
    *COMMON_SCENARIOS.values(),
    FaultScenario(
        "web-gateway is killed and not restarted",
        "CanaryBroken",
        "web-gateway",
        60,
        lambda system: system.kill("web-gateway"),
        lambda system: system.start("web-gateway"),
    ),
    FaultScenario(
        "web-gateway hangs",
        "SiteDown",
        "",
        20,
        lambda system: system.signal("web-gateway", signal.SIGSTOP),
        lambda system: system.signal("web-gateway", signal.SIGCONT),
    ),
    FaultScenario(
        "stepik-sync hangs",
        "CanaryBroken",
        "stepik-sync",
        60,
        lambda system: system.signal("stepik-sync", signal.SIGSTOP),
        lambda system: system.signal("stepik-sync", signal.SIGCONT),
    ),
    FaultScenario(
        "RabbitMQ is killed",
        "CanaryBroken",
        "broker",
        60,
        lambda system: system.servers("kill-broker"),
        lambda system: system.servers("start-broker"),
    ),
    FaultScenario(
        "RabbitMQ's disk is full",
        "BrokerBlocked",
        "",
        20,
        lambda system: system.eval_on_broker("rabbit_disk_monitor:set_disk_free_limit(1000000000000000)."),
        lambda system: system.eval_on_broker("rabbit_disk_monitor:set_disk_free_limit(50000000)."),
    ),
    FaultScenario(
        "PostgreSQL's disk is full",
        "DaemonNotReady",
        "",
        60,
        lambda system: system.database_machine.put(disk_is_full=True),
        lambda system: (system.database_machine.put(), system.servers("start-database")),
    ),
    FaultScenario(
        "a queue loses its bindings while keep-queues hangs",
        "EventsLost",
        "boomstream-grant.passes",
        60,  # monitor reads healthy queues every 30 s (decision 52); confirming and alerting take up to 15 s more
        unbind_queue,
        lambda system: system.signal("keep-queues", signal.SIGCONT),
    ),
    FaultScenario(
        "the connection between boomstream-grant and PostgreSQL is cut",
        "CanaryBroken",
        "boomstream-grant",
        60,
        lambda system: system.lines["database"].cut(True),
        lambda system: system.lines["database"].cut(False),
    ),
    FaultScenario(
        "the connection between stepik-sync and RabbitMQ drops all data",
        "DaemonNotReady",
        "stepik-sync",
        90,
        lambda system: system.lines["broker"].silence(True),
        lambda system: system.lines["broker"].silence(False),
    ),
    FaultScenario(
        "Stepik takes half a minute for each response",
        "CanaryBroken",
        "stepik",
        60,
        lambda system: system.fault("stepik", "latency", millis=30000),
        clear_faults,
    ),
    FaultScenario(
        "Stepik's tokens expire early",
        "",
        "",
        0,
        lambda system: system.world.control("POST", "/expire-tokens"),
        do_nothing,
    ),
    FaultScenario(
        "Stepik rejects the author's application",
        "CourseKeys",
        "Stepik",
        60,
        lambda system: system.fault("stepik", "status_401"),
        clear_faults,
        is_alert=False,
    ),
    FaultScenario(
        "Boomstream rejects the author's key",
        "CourseKeys",
        "Boomstream",
        60,
        lambda system: system.fault("boomstream", "status_401"),
        clear_faults,
        is_alert=False,
    ),
    FaultScenario(
        "Telegram answers everything with 429",
        "BotLagging",
        "",
        180,
        lambda system: system.fault("telegram", "status_429"),
        clear_faults,
    ),
    FaultScenario(
        "PostgreSQL's connections are used up",
        "DatabaseConnectionsHigh",
        "",
        30,
        lambda system: system.use_up_connections(),
        release_connections,
    ),
    FaultScenario(
        "an idle session holds a table lock",
        "DatabaseLocked",
        "",
        20,
        lambda system: system.connect().execute("lock table access.grants in access exclusive mode"),
        release_connections,
    ),
    FaultScenario(
        "the clock is an hour ahead",
        "ClockSkew",
        "",
        20,
        lambda system: system.machine.put(seconds_ahead=HOUR),
        lambda system: system.machine.put(),
        is_alert=False,
    ),
    FaultScenario(
        "a new version runs before its migration",
        "VersionsDiffer",
        "monitor",
        20,
        lambda system: system.world.sql(
            "drop view monitor.recent_videos; drop function monitor.events_between, monitor.daemon_liveness;"
            " delete from monitor.schema_migrations where name ~ '_queries'"
        ),
        lambda system: system.ctl("migrate"),
        is_alert=False,
    ),
    FaultScenario(
        "the site's certificate expires in five days",
        "TlsCertificateExpiring",
        "",
        20,
        lambda system: system.serve_certificate(5),
        lambda system: system.settings.update(APP_URL=system.world.gateway_url),
        is_alert=False,
    ),
    FaultScenario(
        "the last backup is two days old",
        "BackupOld",
        "",
        20,
        lambda system: record_backups(system.world, "2 days"),
        lambda system: record_backups(system.world, "0"),
        is_alert=False,
    ),
    FaultScenario(
        "an operator pauses changes at Boomstream, and forgets it",
        "WritesPaused",
        "",
        20,
        lambda system: system.ctl("boomstream", "pause", "--reason", "a game day"),
        lambda system: system.ctl("boomstream", "resume", "--reason", "it is over"),
        is_alert=False,
    ),
    # Last, because the canary pauses until the killed monitor's lease expires.
    *(kill_scenario(daemon) for daemon in services.daemons() if daemon not in DAEMONS),
]
