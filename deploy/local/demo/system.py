"""PostgreSQL, RabbitMQ, the daemons and the sandbox, with logins and ports of their own."""
import base64
import contextlib
import os
import secrets
import shlex
import shutil
import subprocess
import time

import services
from container import CONTAINER, reserve_public_port
from inbox import start_mailbox
from live_stream import Media
from processes import Daemon, DemoError, call, run_process, print_line, reserve_port
from school import write_sandbox_school
from visitor import Visitor


class Secrets:
    """Generates each secret on first use, so that a newly added service gets its own."""

    def __init__(self, path):
        self.path = path
        self.known = dict(w.split("=", 1) for w in shlex.split(path.read_text())) if path.exists() else {}

    def __call__(self, name):
        if name not in self.known:
            is_key = name == "SECRET_KEY"
            self.known[name] = base64.b64encode(os.urandom(32)).decode() if is_key else secrets.token_urlsafe(24)
            with open(os.open(self.path, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600), "w", encoding="ascii") as file:
                file.write(f"{name}={shlex.quote(self.known[name])}\n")
        return self.known[name]


class System:
    """`modules`: the names of the enabled modules."""

    servers_program = services.ROOT / "deploy/local/servers"

    def __init__(self, programs, folder, logs, modules):
        self.modules = modules
        self.programs, self.folder, self.logs = programs, folder, logs
        self.ctl_program = programs / "coursegate-ctl"
        self.servers_folder = folder / "servers"
        self.servers = {
            "PGHOST": "127.0.0.1",
            "PGPORT": "0",
            "AMQP_HOST": "127.0.0.1",
            "AMQP_PORT": "5672",
            "OWNER_DATABASE_URL": "postgresql://127.0.0.1/postgres",
        }  # until they run
        self.secret = Secrets(folder / "secrets")
        self.ports = {}
        for program, wanted in services.setting_by_program("PORT").items():
            wanted = int(program == "web-gateway" and os.environ.get("PORT") or wanted)
            self.ports[program] = reserve_public_port(wanted, is_site=program == "web-gateway")
            if self.ports[program] != wanted and not CONTAINER:
                print_line(f"port {wanted} ({program}) is in use; using {self.ports[program]} instead")
        self.inner_ports = {
            program: reserve_port(int(wanted))
            for program, wanted in services.setting_by_program("INTERNAL_PORT").items()
        }
        self.site = self.resolve_placeholder("url", "web-gateway")
        self.media = Media(folder, self.secret("MEDIA_TOKEN"))
        self.daemons = []
        self.environments = {}  # by program
        self.mailbox = "is sent through SMTP_URL"

    def resolve_placeholder(self, kind, name):
        """Resolves a {placeholder} of demo.env."""
        if kind == "secret":
            return self.secret(name)
        if kind in ("url", "site"):
            return f"http://127.0.0.1:{self.ports[name]}"
        if kind == "cross_site":
            return f"http://localhost:{self.ports[name]}"
        if kind == "inner":
            return f"http://127.0.0.1:{self.inner_ports[name]}"
        if (kind, name) == ("database", "owner"):
            return self.servers["OWNER_DATABASE_URL"].removesuffix("/postgres") + "/coursegate"
        password = self.secret(
            ("DATABASE_PASSWORD_" if kind == "database" else "AMQP_PASSWORD_") + services.env_var_name(name)
        )
        login = f"{services.database_role(name)}:{password}"
        if kind == "database":
            return "postgresql://{}@{PGHOST}:{PGPORT}/coursegate".format(login, **self.servers)
        return "amqp://{}@{AMQP_HOST}:{AMQP_PORT}".format(login, **self.servers)

    def control(self, method, path, body=None):
        """The sandbox's control API."""
        status, response = call(method, f"{self.resolve_placeholder('url', 'sandbox')}/control/{path}", body)
        if status not in (200, 201, 202):
            raise DemoError(f"the sandbox rejected {method} {path}: {status} {response}")
        return response

    def api(self, method, path, body=None):
        """The site's API, as its administrator."""
        status, response = call(method, self.site + path, body, self.secret("ADMIN_API_TOKEN"))
        if not 200 <= status < 300:
            raise DemoError(f"the site rejected {method} {path}: {status} {response}")
        return response

    def find_user(self, email):
        if users := self.api("GET", f"/v1/users?email={email}")["users"]:
            return users[0]
        raise DemoError(f"{email} has no account")

    def sign_in_link(self, email):
        """None while the site is down."""
        response = call("POST", f"{self.site}/v1/sign-in-links", {"user": email}, self.secret("ADMIN_API_TOKEN"))[1]
        return (response or {}).get("url")

    def sign_in(self, person):
        return Visitor(self.site, self.sign_in_link(person["email"]))

    def ctl_settings(self):
        bot = services.environment("telegram-bot", self.resolve_placeholder)
        return {
            **services.logins(self.resolve_placeholder),
            "MODULES": ",".join(self.modules),
            **{f"ADMIN_PORT_{services.env_var_name(d.name)}": str(d.admin_port) for d in self.daemons},
            "APP_URL": self.resolve_placeholder("site", "web-gateway"),
            "TELEGRAM_API_URL": bot["TELEGRAM_API_URL"],
            "TELEGRAM_BOT_TOKEN": bot["TELEGRAM_BOT_TOKEN"],
            "GATEWAY_URL": self.resolve_placeholder("url", "web-gateway"),
            "GATEWAY_TOKEN": self.secret("ADMIN_API_TOKEN"),
            "SANDBOX_URL": self.resolve_placeholder("url", "sandbox"),
        }

    def ctl(self, *args, **options):
        return run_process([self.ctl_program, *args], env={**os.environ, **self.ctl_settings()}, **options)

    def run_servers(self, verb, *args):
        if run_process([self.servers_program, verb, self.servers_folder, *args]):
            raise DemoError("PostgreSQL or RabbitMQ did not start; see the error above")

    def start_servers(self):
        definitions = self.folder / "definitions.json"
        with open(os.open(definitions, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600), "wb") as out:
            if self.ctl("definitions", stdout=out):
                raise DemoError("coursegate-ctl could not write the broker's definitions; see the error above")
        self.run_servers("down")  # nothing, unless a demo was killed together with its guard
        shutil.rmtree(
            self.servers_folder / "rabbit" / "mnesia", ignore_errors=True
        )  # its messages refer to the database that is being dropped
        self.run_servers("up", "--definitions", definitions)
        self.servers = dict(w.split("=", 1) for w in shlex.split((self.servers_folder / "env").read_text()) if "=" in w)

    def create_database(self):
        created = subprocess.run(
            [
                "psql",
                "-Xqd",
                "postgres",
                "-c",
                "drop database if exists coursegate with (force)",
                "-c",
                "create database coursegate",
            ],
            env={**os.environ, **self.servers},
            capture_output=True,
            text=True,
        )
        if created.returncode:
            raise DemoError(f"the database could not be created: {created.stderr.strip()}")
        with open(self.logs / "migrate.log", "w+", encoding="utf-8") as log:
            if self.ctl("migrate", stdout=log, stderr=log):
                log.seek(0)
                raise DemoError(f"coursegate-ctl migrate failed: {log.read()}")

    def configure_daemons(self):
        """Gives every program its settings and ports, and starts the mailbox."""
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("PG") and name != "PORT"}
        mail = {}
        if not inherited.get("SMTP_URL"):
            smtp, page = reserve_port(8025), reserve_public_port(8026)
            start_mailbox(smtp, page)
            mail = {"SMTP_URL": f"smtp://127.0.0.1:{smtp}/demo.example.org", "MAIL_FROM": "school@example.org"}
            self.mailbox = (
                f"http://127.0.0.1:{page}/          all email arrives here, so you can sign in with any address"
            )
        write_sandbox_school(self.folder / "school.json")
        for_program = {
            **self.media.for_program,
            "sandbox": {"SANDBOX_SCHOOL": str(self.folder / "school.json")},
            "boomstream-grant": {"BOOMSTREAM_REQUESTS_PER_SECOND": "0"},  # a month of grants is made at the start
        }
        for port, program in enumerate(services.programs_with(self.modules), 9080):
            settings = services.environment(program, self.resolve_placeholder)
            own = {name: value for name, value in settings.items() if value}
            if "SMTP_URL" in services.settings(program):
                own.update(mail)
            own.update(for_program.get(program, {}))
            own.update(HOST="127.0.0.1", ADMIN_PORT=str(reserve_public_port(port)), MODULES=",".join(self.modules))
            for setting, ports in (
                ("PORT", self.ports),
                ("INTERNAL_PORT", self.inner_ports),
                ("MEDIA_CALLBACK_PORT", {"stage": self.media.gate_port}),
            ):
                if program in ports:
                    own[setting] = str(ports[program])
            self.environments[program] = {**inherited, **own}

    def start_daemons(self, programs):
        """Returns when these programs are ready."""
        new = self.media.start(f"{self.programs}:{os.environ['PATH']}", self.logs) if "stage" in programs else []
        new += [Daemon(self.programs / name, self.environments[name], self.logs / f"{name}.log") for name in programs]
        self.daemons += new
        for daemon in new:
            while not daemon.is_ready():
                if daemon.has_ended() or daemon.age() > 60:
                    failure = daemon.describe_exit() if daemon.has_ended() else "is not ready after 60 s"
                    raise DemoError(f"{daemon.name} {failure}. {daemon.log_tail()}")
                time.sleep(0.05)

    def describe_pending(self):
        """The daemons that are not ready yet, in words."""
        names = [daemon.name for daemon in self.daemons if not daemon.is_ready()]
        return f"waiting for {', '.join(names)}" if names else ""

    def stop_daemons(self):
        for daemon in self.daemons:
            daemon.process.terminate()
        for daemon in self.daemons:
            with contextlib.suppress(subprocess.TimeoutExpired):
                daemon.process.wait(10)
            daemon.process.kill()
