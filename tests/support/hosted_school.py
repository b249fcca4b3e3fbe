"""A system that an operator installs on managed servers, with `coursegate-ctl setup` and a settings file."""
import contextlib
import json
import os
import re
import shutil
import signal
import subprocess

import services
from support import slices
from support.managed_servers import ManagedServers
from support.world import BOT_TOKEN, TOKEN, Failed, World, call, free_port


class HostedSchool(World):
    """It begins with empty servers and a running sandbox. Its sql() holds one connection, as a command would."""

    def __enter__(self):
        self._cleanup = contextlib.ExitStack()
        self.servers = self._cleanup.enter_context(ManagedServers())
        self.database, self.file = self.servers.name, self.log_dir / "coursegate.env"
        self.gateway_url = f"http://127.0.0.1:{free_port()}"
        self.start("sandbox")
        values = dict.fromkeys(("STEPIK_URL", "BOOMSTREAM_URL", "TELEGRAM_API_URL"), self.sandbox_url)
        values.update(APP_URL=self.gateway_url, PORT=self.gateway_url.rsplit(":", 1)[1], ADMIN_API_TOKEN=TOKEN)
        values.update(TELEGRAM_BOT_TOKEN=BOT_TOKEN, STEPIK_SWEEP_SECONDS=2, STEPIK_REQUESTS_PER_SECOND=200)
        values.update(BOOMSTREAM_REQUESTS_PER_SECOND=500)
        for daemon in slices.CORE:
            values |= self._new_ports(daemon)
        self.file.touch(0o600)
        self.file.write_text("".join(f"{name}={value}\n" for name, value in values.items()))
        World.running.append(self)
        return self

    def __exit__(self, kind, value, trace):
        World.running.remove(self)
        with self._cleanup:
            self.kill_daemons()
            self.stop("sandbox")
        if not self.failed and kind is None:
            shutil.rmtree(self.log_dir)

    def settings(self):
        return dict(re.findall(r"^(\w+)=(.*)", self.file.read_text(), re.M))

    def ctl(self, *args, check=True, env=None):
        command, full = [self.program("coursegate-ctl"), *args], self._operators_environment() | (env or {})
        done = subprocess.run(command, env=full, capture_output=True, text=True, timeout=600)
        if check and done.returncode != 0:
            raise Failed(f"coursegate-ctl {args[0]}: exit {done.returncode}\n{done.stdout}{done.stderr}")
        return done

    def install(self, *args, database=None, check=True):
        servers = "--database", database or self.servers.database_url, "--broker", self.servers.amqp_url
        return self.ctl("setup", "--yes", *servers, *args, check=check)

    def findings(self, **env):
        """What `doctor` finds and advises, except about this machine."""
        found = json.loads(self.ctl("doctor", "--json", check=False, env=env).stdout)["findings"]
        return [f"{one['part']}: {one['message']}; {one['fix']}" for one in found if one["part"] != "machine"]

    def run_daemons(self, daemons=slices.CORE, copy=""):
        """Starts them and keep-queues, and returns the site's URL. A named `copy` has ports of its own."""
        ctl, env = self.program("coursegate-ctl"), self._operators_environment()
        self.start_program("keep-queues" + copy, [ctl, "keep-queues"], env)
        if copy:
            env["PORT"] = str(free_port())
        for daemon in daemons:
            if copy or daemon in slices.MODULES:
                env |= self._new_ports(daemon)
        values = self.settings() | env
        for daemon in daemons:
            self.admin_ports[daemon + copy] = values["ADMIN_PORT_" + services.env_var_name(daemon)]
            self.start_program(daemon + copy, [ctl, "run", daemon], env)
        for daemon in daemons:
            self.wait_ready(daemon + copy)
        return f"http://127.0.0.1:{values['PORT']}"

    def disconnect(self):
        """Closes the connection of sql() until its next call."""
        self._connection.close()

    def gateway(self, method, path, body=None):
        """Uses the current token, which rotate-logins replaces."""
        status, response = call(self.gateway_url, method, path, body, self.settings()["ADMIN_API_TOKEN"])
        assert status in (200, 201, 202), response
        return response

    def kill_daemons(self):
        for instance in set(self.processes) - {"sandbox"}:
            self.stop(instance, signal.SIGKILL)

    def _operators_environment(self):
        """No program on its PATH could change this machine's servers."""
        sanitizers = {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        return sanitizers | {"COURSEGATE_SETTINGS": str(self.file), "PATH": str(self.log_dir)}

    @staticmethod
    def _new_ports(daemon):
        names = {"ADMIN_PORT"} | {"INTERNAL_PORT", "MEDIA_CALLBACK_PORT"} & set(services.settings(daemon))
        return {f"{name}_{services.env_var_name(daemon)}": str(free_port()) for name in names}
