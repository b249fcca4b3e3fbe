"""A whole Coursegate for one test: fresh database, empty queues of its own, real daemons as processes, the sandbox.

    with World("first-grant") as world:
        world.start_all()
        ...

TEST_DATABASE_URL and TEST_AMQP_URL name private servers (tests/run starts them); COURSEGATE_BIN names the folder
with the programs. Logs of a failed test stay in .local/log/<name>/.
"""
import collections
import contextlib
import errno
import functools
import hashlib
import http.client
import json
import os
import pathlib
import random
import re
import select
import shutil
import signal
import socket
import subprocess
import sys
import time
import urllib.parse

import psycopg2
from psycopg2.errors import DeadlockDetected
from psycopg2.extensions import TRANSACTION_STATUS_IDLE

import services
from support import slices, telegram_contract
from support.programs import program
from support.queue_pool import QueuePool, queues_of
from visitor import Visitor

ROOT = pathlib.Path(__file__).resolve().parents[2]
DAEMONS = ("web-gateway", "stepik-sync", "boomstream-grant")  # tests that need telegram-bot start it
MAX_DEADLOCKS = 5  # of one statement
MAX_TEMPLATES = 16  # each build has one for each set of modules
COURSE = 247644
TOKEN = "integration-token-0123456789abcdef"
BOT_TOKEN = "8090000001:sandbox-bot-token-known-to-everyone"  # the bot's token at Telegram
BOTS_OWN_TOKEN = "telegram-bot-token-0123456789abcdef"  # the bot's token at web-gateway
SECRETS = {
    "SECRET_KEY": "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=",
    "ADMIN_API_TOKEN": TOKEN,
    "GATEWAY_TOKEN_TELEGRAM_BOT": BOTS_OWN_TOKEN,
}
# added to each service's demo.env to speed tests up
FAST_SETTINGS = {
    "stepik-sync": {"STEPIK_REQUESTS_PER_SECOND": "200"},
    "boomstream-grant": {"BOOMSTREAM_REQUESTS_PER_SECOND": "500", "BOOMSTREAM_DEADLINE_SECONDS": "2"},
}
# for start_all(): the daemons' own defaults
PRODUCTION_LIMITS = {
    "stepik_sync": {"STEPIK_REQUESTS_PER_SECOND": "2", "STEPIK_CONCURRENCY": "2", "STEPIK_SWEEP_SECONDS": "0"},
    "boomstream_grant": {
        "BOOMSTREAM_REQUESTS_PER_SECOND": "5",
        "BOOMSTREAM_CONCURRENCY": "4",
        "BOOMSTREAM_DEADLINE_SECONDS": "10",
    },
}


class Failed(AssertionError):
    pass


_reservations = collections.deque(maxlen=256)  # more than the systems of one test use at a time


def free_port():
    """A port that nobody listens on, and that no other test gets: its program may start much later, or restart. The reservation is an
    abstract Unix socket, named as testkit::free_port names it. The range lies below the ports of deploy/local/servers and below the ports
    that the kernel gives to outgoing connections."""
    while True:
        port = random.SystemRandom().randrange(12000, 20000)
        reservation = socket.socket(socket.AF_UNIX)
        try:
            reservation.bind(f"\0coursegate-port-{port}")
            with socket.socket() as listener:
                listener.bind(("127.0.0.1", port))
        except OSError as error:
            reservation.close()
            if error.errno != errno.EADDRINUSE:
                raise
        else:
            _reservations.append(reservation)
            return port


def eventually(seconds, expectation, probe, every=None):
    """Polls probe() and returns its first truthy result. After `seconds`, raises Failed with the `expectation`.

    `every` is the pause between probes, in seconds. By default it is twice the probe's own time, from 0.05 to 0.5,
    because a slow probe would otherwise take the processor from the daemons for which the test is waiting."""
    deadline = time.monotonic() + seconds
    last = None
    while (began := time.monotonic()) < deadline:
        try:
            last = probe()
            if last:
                return last
        except (OSError, http.client.HTTPException, psycopg2.OperationalError) as fault:
            last = fault
        wait(min(max(2 * (time.monotonic() - began), 0.05), 0.5) if every is None else every)
    raise Failed(f"not within {seconds:.0f} s: {expectation}; last: {last!r}")


def control_servers(verb, **environment):
    """Stops, kills or starts the private PostgreSQL or RabbitMQ, as deploy/local/servers calls it."""
    subprocess.run(
        [os.environ["TEST_SERVERS"], verb, os.environ["TEST_SERVERS_DIR"]],
        check=True,
        timeout=180,
        env={**os.environ, **environment},
    )


def eval_on_broker(expressions):
    """Evaluates Erlang on the private broker node, which is fast."""
    done = subprocess.run(
        [os.environ["TEST_SERVERS"], "eval", os.environ["TEST_SERVERS_DIR"], expressions],
        timeout=120,
        capture_output=True,
        text=True,
    )
    if not done.stdout.startswith("{ok,"):
        raise Failed(f"the broker could not evaluate it: {done.stdout}{done.stderr}")
    return done.stdout


def remove_queues(prefix):
    if "TEST_SERVERS_DIR" in os.environ:
        with contextlib.suppress(subprocess.SubprocessError):  # a test may have left the broker dead
            eval_on_broker(f'[rabbit_amqqueue:delete(Q, false, false, <<"tests">>) || Q <- {queues_of(prefix)}], ok.')


def wait(seconds):
    """The one place where a test lets time pass: between two polls of a condition, and between two injected faults."""
    select.select([], [], [], seconds)


@functools.cache
def template_name(ctl, modules):
    """The migrations and queues are compiled into coursegate-ctl, so its bytes identify what `migrate` creates."""
    with open(ctl, "rb") as file:
        digest = hashlib.file_digest(file, "sha1")
    digest.update(modules.encode())
    return "it_migrated_" + digest.hexdigest()[:16]


def call(base, method, path, body=None, token=None, timeout=30, idempotency_key=None):
    """One HTTP request; returns (status, parsed JSON or text). The gateway runs a repeated key only once."""
    url = urllib.parse.urlsplit(base)
    connection = http.client.HTTPConnection(url.hostname, url.port, timeout=timeout)
    headers = {"Accept": "application/json"}
    if token:
        headers["Authorization"] = f"Bearer {token}"
    if idempotency_key:
        headers["Idempotency-Key"] = idempotency_key
    payload = None
    if body is not None:
        payload = json.dumps(body)
        headers["Content-Type"] = "application/json"
    try:
        connection.request(method, path, payload, headers)
        response = connection.getresponse()
        text = response.read().decode("utf-8", "replace")
    finally:
        connection.close()
    try:
        return response.status, json.loads(text)
    except ValueError:
        return response.status, text


def cookie_of(visitor):
    return "; ".join(f"{cookie.name}={cookie.value}" for cookie in visitor.cookies)


class World:
    running = []  # conftest.py sets `failed` in these when a test fails
    default_modules = slices.MODULES  # conftest.py sets those of the running test

    def __init__(self, name, bin_dir=None, extra_env=None, modules=None):
        """`modules` lists the enabled modules, with those that they require. None means the default."""
        self.name = name
        self.modules = sorted(World.default_modules if modules is None else modules)
        self.bin = bin_dir and pathlib.Path(bin_dir)  # for the programs of another build
        self.failed = False
        self.extra_env = extra_env or {}
        self.log_dir = ROOT / ".local" / "log" / name
        shutil.rmtree(self.log_dir, ignore_errors=True)
        self.log_dir.mkdir(parents=True)
        self.owner_url = os.environ["TEST_DATABASE_URL"]
        self.amqp_url = os.environ["TEST_AMQP_URL"]
        tag = f"{os.getpid()}_{random.randrange(1 << 30):08x}"
        self.database = f"it_{tag}"
        self.prefix = f"it{tag}"
        self.processes = {}  # instance name -> Popen
        self.admin_ports = {}
        self.inner_ports = {}
        self.started = {}  # instance name -> (daemon, env)
        self.sandbox_url = None
        self.gateway_url = None
        self.kills = 0
        self._connection = None
        self.keeper = None  # restores lost exchanges and queues

    # ---- life cycle ------------------------------------------------------------------------------
    def __enter__(self):
        template = template_name(self.program("coursegate-ctl"), ",".join(self.modules))
        self._spares = QueuePool(eval_on_broker, template)
        is_copy = self._create_database(template)
        if is_copy and (spare := self._spares.take()):
            self.prefix = spare
        elif is_copy:
            self.ctl("migrate")  # declares the queues
        self._spares.begin(self.prefix)
        self.keep_queues(self.resolve_placeholder("broker", "admin"))
        World.running.append(self)
        return self

    def _create_database(self, template):
        """Copies the template and returns True. The first system of its kind migrates and saves the template instead."""
        with self.connect_to_server("postgres") as db, db.cursor() as server:
            # The lock ends with the connection. Systems that start together wait for one template, and no template is
            # dropped just before it is copied.
            server.execute("set lock_timeout = '10 min'; select pg_advisory_lock(hashtext('it_migrated'))")
            server.execute("select datname from pg_database where datname like 'it_migrated_%' order by oid desc")
            known = [name for name, in server.fetchall()]
            if template in known:
                server.execute(f'CREATE DATABASE "{self.database}" TEMPLATE "{template}" STRATEGY file_copy')
                # The privileges on a database are not copied with it.
                roles = ", ".join(services.database_role(daemon) for daemon in slices.CORE + self.modules)
                server.execute(f'REVOKE ALL ON DATABASE "{self.database}" FROM PUBLIC')
                server.execute(f'GRANT CONNECT ON DATABASE "{self.database}" TO {roles}')
                return True
            for old in known[MAX_TEMPLATES:]:
                server.execute(f'DROP DATABASE "{old}"')
            server.execute(f'CREATE DATABASE "{self.database}"')
            self.ctl("migrate")
            server.execute(f'CREATE DATABASE "{template}" TEMPLATE "{self.database}" STRATEGY file_copy')
            return False

    def set_modules(self, modules):
        """Migrates to these modules and restarts the running daemons that remain. It starts no new daemon."""
        running = {
            instance: (daemon, env)
            for instance, (daemon, env) in self.started.items()
            if instance in self.processes and daemon != "sandbox"
        }
        self.stop_queue_keeper()
        for instance in running:
            self.stop(instance)
        self.modules = sorted(modules)
        self.ctl("migrate")
        self.keep_queues(self.resolve_placeholder("broker", "admin"))
        for instance, (daemon, env) in running.items():
            if daemon in slices.CORE + self.modules:
                self.start(daemon, instance, **env)

    def program(self, name):
        return self.bin / name if self.bin and name != "sandbox" else program(name)

    def keep_queues(self, amqp_url):
        """Starts `coursegate-ctl keep-queues`, instead of the one that runs."""
        self.stop_queue_keeper()
        with open(self.log_dir / "keep-queues.log", "ab") as log:
            self.keeper = subprocess.Popen(
                [self.program("coursegate-ctl"), "keep-queues"],
                stdout=log,
                stderr=log,
                start_new_session=True,
                env={**self.environment(), "AMQP_URL": amqp_url},
            )

    def stop_queue_keeper(self):
        if self.keeper:
            self.keeper.kill()
            self.keeper.wait()

    def __exit__(self, kind, value, trace):
        World.running.remove(self)
        failed = self.failed or kind is not None
        for name in list(self.processes):
            self.stop(name, signal.SIGKILL if failed else signal.SIGTERM)
        self.disconnect()
        self.stop_queue_keeper()
        if failed or not self._spares.return_to_pool(self.prefix):
            remove_queues(self.prefix)
        for prefix in self._spares.take_surplus():
            remove_queues(prefix)
        with self.connect_to_server("postgres") as db:
            db.cursor().execute(f'DROP DATABASE IF EXISTS "{self.database}" WITH (FORCE)')
        if not failed:
            shutil.rmtree(self.log_dir, ignore_errors=True)
        else:
            print(f"logs: {self.log_dir}", file=sys.stderr)

    def close(self):
        self.__exit__(None, None, None)

    def connect_to_server(self, database):
        parts = urllib.parse.urlsplit(self.owner_url)
        connection = psycopg2.connect(urllib.parse.urlunsplit(parts._replace(path="/" + database)))
        connection.autocommit = True
        return contextlib.closing(connection)

    def database_url(self, daemon=None):
        parts = urllib.parse.urlsplit(self.owner_url)
        netloc = f"{services.database_role(daemon)}:test@{parts.hostname}:{parts.port}" if daemon else parts.netloc
        return urllib.parse.urlunsplit(parts._replace(netloc=netloc, path="/" + self.database))

    def resolve_placeholder(self, kind, name):
        """Resolves a {placeholder} of demo.env."""
        if kind == "database":
            return self.database_url(None if name == "owner" else name)
        if kind == "broker":
            return self.amqp_url
        if kind == "secret":
            return SECRETS.get(name) or f"{name.lower()}-of-the-tests-0123456789"
        if kind == "inner":  # web-gateway needs it before the daemon starts
            self.inner_ports[name] = self.inner_ports.get(name) or free_port()
            return f"http://127.0.0.1:{self.inner_ports[name]}"
        if kind == "cross_site":
            return self.resolve_placeholder("site", name).replace("127.0.0.1", "localhost")
        # Without a sandbox, use a closed port. With the real Stepik URL, daemons would reject the test secrets.
        return self.sandbox_url or "http://127.0.0.1:1" if name == "sandbox" else self.gateway_url or ""

    def environment(self):
        env = {k: v for k, v in os.environ.items() if k in ("PATH", "HOME", "ASAN_OPTIONS", "UBSAN_OPTIONS", "LANG")}
        env.update(AMQP_PREFIX=self.prefix, HOST="127.0.0.1", MODULES=",".join(self.modules))
        return env

    def publish(self, queue, body):
        """Straight into a queue, as a program that is not ours would."""
        eval_on_broker(
            f'rabbit_basic:publish(rabbit_misc:r(<<"/">>, exchange, <<>>), <<"{self.prefix}.{queue}">>, [], <<"{body}">>).'
        )

    def ctl(self, *args, check=True, env=None):
        full = {**self.environment(), **services.logins(self.resolve_placeholder)}
        if self.gateway_url:
            full.update(
                GATEWAY_URL=self.gateway_url,
                GATEWAY_TOKEN=TOKEN,
                SANDBOX_URL=self.resolve_placeholder("url", "sandbox"),
            )
        full.update(self.extra_env.get("coursegate-ctl", {}))
        full.update(env or {})
        done = subprocess.run(
            [self.program("coursegate-ctl"), *args], env=full, capture_output=True, text=True, timeout=600
        )
        if check and done.returncode != 0:
            raise Failed(f"coursegate-ctl {' '.join(args)}: exit {done.returncode}\n{done.stdout}{done.stderr}")
        return done

    # ---- processes -------------------------------------------------------------------------------
    def start(self, daemon, instance=None, ready=True, **env):
        instance = instance or daemon
        if daemon == "sandbox":
            self.sandbox_url = self.sandbox_url or f"http://127.0.0.1:{free_port()}"
        if daemon == "web-gateway":
            self.gateway_url = self.gateway_url or f"http://127.0.0.1:{free_port()}"
        full = {
            **self.environment(),
            **services.environment(daemon, self.resolve_placeholder, for_tests=True),
            **FAST_SETTINGS.get(daemon, {}),
        }
        admin = self.admin_ports.get(instance) or free_port()
        full["ADMIN_PORT"] = str(admin)
        if "PORT" in full:
            full["PORT"] = self.resolve_placeholder("url", daemon).rsplit(":", 1)[1]
        if "INTERNAL_PORT" in full:
            full["INTERNAL_PORT"] = self.resolve_placeholder("inner", instance).rsplit(":", 1)[1]
        if "MEDIA_CALLBACK_PORT" in full:
            full["MEDIA_CALLBACK_PORT"] = str(free_port())
        if daemon == "sandbox":
            full.update(telegram_contract.sandbox_settings())
        full.update(self.extra_env.get(daemon, {}))
        full.update(env)
        self.started[instance] = (daemon, env)
        self.start_program(instance, [self.program(daemon)], full)
        self.admin_ports[instance] = admin
        if ready:
            self.wait_ready(instance)

    def register_bot(self, username="sandbox_bot"):
        """As telegram-bot does. Call it before web-gateway starts, which then has the bot's name at once."""
        self.sql("insert into telegram.bots values ('main', %s, %s)", int(BOT_TOKEN.split(":")[0]), username)

    def start_program(self, instance, command, env):
        """Runs any program until the world ends, with a log like a daemon's."""
        with open(self.log_dir / f"{instance}.log", "ab") as log:
            self.processes[instance] = subprocess.Popen(
                command, env=env, stdout=log, stderr=log, stdin=subprocess.DEVNULL, start_new_session=True
            )

    def wait_ready(self, instance, limit=60):
        def is_ready():
            if self.processes[instance].poll() is not None:
                raise Failed(
                    f"{instance} ended with {self.processes[instance].returncode}; "
                    f"its log ends:\n{self.log_tail(instance)}"
                )
            return call(f"http://127.0.0.1:{self.admin_ports[instance]}", "GET", "/ready")[0] == 200

        eventually(limit, f"{instance} ready", is_ready)

    def log(self, instance):
        return (self.log_dir / f"{instance}.log").read_text(errors="replace")

    def log_tail(self, instance, lines=12):
        return "\n".join(self.log(instance).splitlines()[-lines:])

    def start_all(self, **per_daemon):
        """Starts the sandbox and DAEMONS. `per_daemon` has their settings: web_gateway={"NAME": "value"}."""
        self.start("sandbox")
        for daemon in DAEMONS:
            self.start(daemon, **per_daemon.get(daemon.replace("-", "_"), {}))

    def stop(self, instance, signal_number=signal.SIGTERM):
        process = self.processes.pop(instance, None)
        if not process or process.poll() is not None:
            return process.returncode if process else None
        if signal_number == signal.SIGKILL:
            os.killpg(process.pid, signal_number)  # nginx's workers and stage's ffmpeg, too
        else:
            process.send_signal(signal_number)
        try:
            return process.wait(60)
        except subprocess.TimeoutExpired:
            process.kill()
            raise Failed(
                f"{instance} did not stop within 60 s of {signal_number!r}; its log ends:\n{self.log_tail(instance)}"
            )

    def kill_and_restart(self, instance):
        daemon, env = self.started[instance]
        process = self.processes[instance]
        if process.poll() is not None and process.returncode not in (-signal.SIGKILL,):
            raise Failed(f"{instance} ended by itself with {process.returncode}:\n{self.log_tail(instance)}")
        process.kill()
        process.wait()
        self.kills += 1
        self.start(daemon, instance, ready=False, **env)

    def assert_no_crashes(self):
        """Checks that no process exited on its own and no sanitizer reported an error."""
        for instance, process in self.processes.items():
            if process.poll() is not None:
                raise Failed(f"{instance} ended by itself with {process.returncode}:\n{self.log_tail(instance, 40)}")
        for log in self.log_dir.glob("*.log"):
            text = log.read_text(errors="replace")
            for word in ("AddressSanitizer", "runtime error:", "LeakSanitizer"):
                if word in text:
                    raise Failed(f"{log.name}: {word}\n{text[text.index(word) - 200:][:4000]}")

    # ---- the API, the sandbox and the database ---------------------------------------------------
    def gateway(self, method, path, body=None, expect=(200, 201, 202), idempotency_key=None):
        """Calls the API as the administrator, and returns the response. `expect` has the allowed statuses."""
        status, response = call(self.gateway_url, method, path, body, TOKEN, idempotency_key=idempotency_key)
        if status not in expect:
            raise Failed(f"{method} {path}: {status} {response}")
        return response

    def control(self, method, path, body=None):
        """Calls the sandbox's control API, through which a test plays Stepik, Boomstream, Telegram and the banks."""
        status, response = call(self.sandbox_url, method, "/control" + path, body)
        if status not in (200, 201, 202, 204):
            raise Failed(f"{method} /control{path}: {status} {response}")
        return response

    def sql(self, text, *params):
        """Returns the rows. A test's statement may take its locks in another order than a running daemon, so it is
        retried after a deadlock, as the daemon's is. One within an open transaction cannot be."""
        for retries_left in reversed(range(MAX_DEADLOCKS)):
            if self._connection is None or self._connection.closed:
                self._connection = psycopg2.connect(self.database_url())
                self._connection.autocommit = True
            can_retry = retries_left and self._connection.info.transaction_status == TRANSACTION_STATUS_IDLE
            try:
                with self._connection.cursor() as cursor:
                    cursor.execute(text, params or None)
                    return cursor.fetchall() if cursor.description is not None else []
            except psycopg2.Error as error:
                with contextlib.suppress(psycopg2.Error):
                    self._connection.close()
                self._connection = None
                if not (can_retry and isinstance(error, DeadlockDetected)):
                    raise

    def disconnect(self):
        """The next sql() connects again."""
        if self._connection:
            self._connection.close()

    def dump_schema(self):
        """The lines that define the database's objects and privileges."""
        return self.dump("--schema-only").splitlines()

    def dump(self, *options):
        dump = subprocess.check_output(["pg_dump", *options, self.database_url()], encoding="utf-8", timeout=600)
        return re.sub(r"^\\(un)?restrict .*", "", dump, flags=re.M)  # these lines have a random key

    def database_connections(self):
        """How many connections the daemons hold."""
        query = "select count(*) from pg_stat_activity where datname = current_database() and usename <> current_user"
        return self.sql(query)[0][0]

    # ---- a course with students ------------------------------------------------------------------
    def connect_course(self, **more):
        """Connects the sample course, and returns lessons() once stepik-sync has read them."""
        self.gateway(
            "PUT",
            f"/v1/courses/{COURSE}",
            {
                "title": "Sample",
                "stepik_client_id": "sandbox-client",
                "stepik_client_secret": "sandbox-secret",
                "boomstream_api_key": "sandbox-key",
                "default_subscription": "SBXVIDEO",
                **more,
            },
        )
        if "boomstream_api_key" not in more:
            self.await_subscription_types()
        return eventually(60, "the course's structure is known", lambda: self.lessons())

    def await_subscription_types(self):
        unknown = "select 1 from catalog.v_subscriptions where course_id = %s and kind is null"
        eventually(60, "the subscriptions' types are known", lambda: not self.sql(unknown, COURSE))

    def set_free_lessons(self, *lesson_ids):
        """Lets visitors watch exactly these lessons."""
        lessons = [{"lesson_id": lesson} for lesson in lesson_ids]
        self.gateway("PUT", f"/v1/courses/{COURSE}/free-lessons", {"lessons": lessons, "subscription_code": "SBXVISIT"})

    def lessons(self):
        """Lesson ids in course order with their number of gradable steps."""
        return self.sql(
            "select lesson_id, gradable_steps from learning.v_structure where course_id = %s and not is_removed "
            "order by module_position, lesson_position",
            COURSE,
        )

    def enrol(self, count, accounts=True):
        """New students on Stepik, with an account here unless told otherwise; returns [(Stepik ID, user id or
        None)]."""
        out = []
        for student in self.control("POST", "/students", {"course": COURSE, "count": count})["students"]:
            user = None
            if accounts:
                user = self.gateway(
                    "POST", "/v1/users", {"email": student["email"], "stepik_user_id": student["user"]}
                )["id"]
            out.append((student["user"], user))
        return out

    def attach_videos(self, lesson_ids, single=True):
        """A video for each lesson, all in one subscription: of type single, or else the group. The other lessons are
        marked as needing none, or Health would report those that students earn."""
        listed = self.control("GET", "/subscriptions")
        video = {entry["lesson"]: entry for entry in listed["lessons"]}
        self.gateway(
            "POST",
            f"/v1/courses/{COURSE}/media",
            {
                "rows": [
                    {
                        "lesson_id": lesson,
                        "part": 1,
                        "boom_media": video[lesson]["media"],
                        "subscription_code": "SBXVIDEO" if single else listed["group"],
                    }
                    for lesson in lesson_ids
                ]
            },
        )
        # The earlier commits of the upgrade tests do not have this view.
        if self.sql("select to_regclass('catalog.lessons_needing_video')")[0][0]:
            self.sql(
                "insert into catalog.lessons_without_video (course_id, lesson_id) table catalog.lessons_needing_video"
            )

    def visitor(self, email):
        """Returns a signed-in Visitor."""
        return Visitor(self.gateway_url, self.gateway("POST", "/v1/sign-in-links", {"user": email})["path"])

    def pass_second_factor(self, user):
        """As if the user had set up a second factor, and had entered its code in every session and in the bot."""
        self.sql(
            "insert into accounts.second_factors (user_id, secret_ciphertext, confirmed_at, bot_unlocked_until)"
            " values (%s, '', now(), now() + interval '12 hours')"
            " on conflict (user_id) do update set confirmed_at = now(), bot_unlocked_until = excluded.bot_unlocked_until",
            user,
        )
        self.sql("update accounts.sessions set second_factor_verified_at = now() where user_id = %s", user)

    def pass_lesson(self, stepik_id, lesson_id):
        self.control("POST", "/pass", {"course": COURSE, "user": stepik_id, "lesson": lesson_id})

    def calls(self, target, path=""):
        """Calls the sandbox got for one of the services it simulates, failed ones included."""
        return sum(
            c["calls"] for c in self.control("GET", "/counters")["calls"] if c["target"] == target and path in c["path"]
        )

    def buyers(self):
        """The sandbox's buyers, deleted ones included, without those of boomstream-grant's duplicate email probes."""
        return [b for b in self.control("GET", "/ledger")["buyers"] if not b["email"].startswith("trial-")]

    def grant_calls(self):
        """Calls of addbuyer, without the two with which each subscription is probed for duplicate emails."""
        return (
            self.calls("boomstream", "addbuyer")
            - 2 * self.sql("select count(*) from access.duplicate_email_probes")[0][0]
        )

    def metric(self, instance, name):
        """Sum of a metric over its labels, from the instance's admin port."""
        text = call(f"http://127.0.0.1:{self.admin_ports[instance]}", "GET", "/metrics")[1]
        return sum(
            float(line.rsplit(" ", 1)[1]) for line in text.splitlines() if line.startswith((name + "{", name + " "))
        )

    # ---- invariants ------------------------------------------------------------------------------
    def grants(self, state="confirmed"):
        """The number of grants in this state."""
        return self.sql("select count(*) from access.v_grants where state = %s", state)[0][0]

    def grant_progress(self):
        """Counts for each stage from a pass to its grant, which show where grants are stuck."""
        stages = {
            "passes": "select count(*) from learning.lesson_progress where passed",
            "queued students": "select priority, count(*) from access.reconcile_queue group by 1",
            "due calls": "select priority, count(*) from access.buyers where due_at <= now() group by 1",
            "grants": "select priority, state, count(*) from access.grants group by 1, 2",
        }
        return {stage: self.sql(query) for stage, query in stages.items()}

    def assert_settled(self, expected, subscriptions, limit=120, pairs=None, canary=None):
        """Every passed lesson has exactly one confirmed grant per subscription, the provider exactly one buyer per
        (student, video), one grant_issued per grant, no dead letters, nothing left in an outbox. `pairs`, where
        given, are the (Stepik user, lesson) that were passed, and nothing else may be unlocked. `expected` counts
        the grants, and `subscriptions` the live buyers at Boomstream. The buyers of the email `canary` are ignored.
        """
        try:
            eventually(limit, f"{expected} confirmed grants", lambda: self.grants() == expected or None)
        except Failed as failure:
            raise Failed(f"{failure}; {self.grant_progress()}") from None
        # rows that a killed relay had claimed are free again after 30 s
        eventually(60, "empty outboxes", lambda: self.outboxes_empty())
        eventually(
            60,
            "one grant_issued per grant in the event log",
            lambda: self.sql("select count(*) from accounts.v_event_log where event->>'type' = 'grant_issued'")[0][0]
            >= expected,
        )
        doubled = self.sql(
            "select user_id, course_id, lesson_id, subscription_code, count(*) from access.v_grants "
            "GROUP BY 1, 2, 3, 4 HAVING count(*) > 1"
        )
        if doubled:
            raise Failed(f"doubled grants: {doubled[:3]}")
        if pairs is not None:
            opened = set(
                self.sql(
                    "select u.stepik_user_id, g.lesson_id from access.v_grants g "
                    "join accounts.v_users u using (user_id) where g.state = 'confirmed'"
                )
            )
            if opened != set(pairs):
                raise Failed(
                    f"passed and not open: {sorted(set(pairs) - opened)[:3]}, "
                    f"open and not passed: {sorted(opened - set(pairs))[:3]}"
                )
        others = self.sql("select state, count(*) from access.v_grants where state <> 'confirmed' group by 1")
        if others:
            raise Failed(f"grants in another state: {others}")
        issued = self.sql(
            "select event->'data'->>'grant_id', count(*) from accounts.v_event_log "
            "where event->>'type' = 'grant_issued' group by 1"
        )
        if len(issued) != expected or any(n != 1 for _, n in issued):
            raise Failed(
                f"{len(issued)} grants published as issued (expected {expected}), "
                f"published more than once: {[i for i in issued if i[1] != 1][:3]}"
            )
        passed = self.sql(
            "select event->'data'->>'stepik_user_id', event->'data'->>'lesson_id', count(*) "
            "from accounts.v_event_log where event->>'type' = 'lesson_passed' group by 1, 2 having count(*) > 1"
        )
        if passed:
            raise Failed(f"lesson_passed published more than once: {passed[:3]}")
        buyers = [b for b in self.buyers() if b["email"] != canary]
        keys = [(b["subscription"], b["hash"]) for b in buyers if b["live"]]
        if len(keys) != len(set(keys)) or len(keys) != subscriptions:
            raise Failed(f"{len(keys)} buyers at the provider ({len(set(keys))} different), expected {subscriptions}")
        if twice := [(b["subscription"], b["media"]) for b in buyers if b["created"] != 1]:
            raise Failed(f"buyers that were created more than once: {twice[:3]}")
        # Only a call that has failed, or whose outcome is unknown, is repeated.
        ((failed,),) = self.sql("select coalesce(sum(greatest(attempts - 1, 0)), 0) from access.v_grants")
        if (repeated := sum(b["refreshed"] for b in buyers)) > failed:
            raise Failed(f"{repeated} calls were repeated, but only {failed} had failed")
        self.assert_no_dead_letters()
        self.assert_no_crashes()

    def outboxes_empty(self):
        return all(
            self.sql(f"select count(*) from {schema}.outbox")[0][0] == 0
            for schema in ("accounts", "learning", "access")
        )

    def assert_no_errors_logged(self):
        errors = [line for name in self.started for line in self.log(name).splitlines() if '"level":"error"' in line]
        assert not errors, "\n".join(errors)

    def assert_queues_are_consumed(self):
        """The broker has exactly the queues of the enabled slices, and each has a consumer."""
        declared = {q["name"] for one in slices.declarations(self.modules).values() for q in one.get("queues", [])}

        def names(condition):
            """A queue's retry and dead letter queues count under its own name."""
            listed = eval_on_broker(
                f"[binary_to_atom(element(4, amqqueue:get_name(Q))) || Q <- {queues_of(self.prefix)}, {condition}]."
            )
            return set(re.findall(rf"{self.prefix}\.([\w-]+\.[\w-]+)", listed))

        assert names("true") == declared
        has_consumer = "element(3, rabbit_amqqueue:stat(Q)) > 0"
        with contextlib.suppress(Failed):  # The assertion names the queues.
            eventually(60, "every queue has a consumer", lambda: names(has_consumer) == declared, every=0.5)
        assert names(has_consumer) == declared

    def assert_no_dead_letters(self):
        state = json.loads(self.ctl("status", "--json", check=False).stdout)
        dead_letters = {q["name"]: q["dead_letter_count"] for q in state["queues"] if q["dead_letter_count"]}
        if dead_letters:
            raise Failed(f"dead letters: {dead_letters}\n{self.ctl('dead-letters', 'list', check=False).stdout}")
