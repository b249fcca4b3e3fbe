"""The one-container image as a platform runs it: with the blueprint's settings, 512 MB, and restricted servers."""
import base64
import contextlib
import secrets
import urllib.parse

import yaml

from support.external_commands import attempt, docker_host_address, run
from support.managed_servers import ManagedServers
from support.world import BOT_TOKEN, FAST_SETTINGS, ROOT, TOKEN, World, call, eventually, free_port

IMAGE = "coursegate-one-container:local"
PORT = 10000  # Render's default
SITE = "https://school.example.org"
(SERVICE,) = yaml.safe_load((ROOT / "deploy/container/render.yaml").read_text())["services"]
FIXED_SETTINGS = {one["key"]: one["value"] for one in SERVICE["envVars"] if "value" in one}
LIMITS = """--memory 512m --memory-swap 512m --read-only --tmpfs /run --security-opt no-new-privileges
    --cap-drop ALL --cap-add SETUID --cap-add SETGID --cap-add KILL""".split()


class Container:
    def __init__(self, settings, options):
        variables = [f"--env={name}={value}" for name, value in settings.items()]
        self.id = run("docker", "run", "-d", *LIMITS, *options, *variables, IMAGE)

    def inspect(self, field):
        return run("docker", "inspect", "-f", "{{.%s}}" % field, self.id)

    def address(self):
        return self.inspect("NetworkSettings.Networks.bridge.IPAddress")

    def url(self):
        return f"http://{self.address()}:{PORT}"

    def wait_healthy(self):
        def responds():
            assert self.inspect("State.Running") == "true", self.log()
            return call(self.url(), "GET", SERVICE["healthCheckPath"])[0] == 200

        eventually(180, "the health check passes", responds, every=1)
        return self

    def shell(self, script):
        return run("docker", "exec", self.id, "sh", "-c", script)

    def pid(self, daemon):
        return int(self.shell(f"s6-svstat -p /run/coursegate/{daemon}"))

    def log(self):
        done = attempt("docker", "logs", self.id)
        return done.stdout + done.stderr

    def peak_megabytes(self):
        """Includes the page cache. The two files are those of cgroups v2 and v1."""
        return int(self.shell("cd /sys/fs/cgroup; cat memory.peak || cat memory/memory.max_usage_in_bytes")) >> 20

    def exit_code(self):
        return int(run("docker", "wait", self.id, timeout=120))

    def stop(self):
        run("docker", "stop", "-t", SERVICE["maxShutdownDelaySeconds"], self.id)
        return self.exit_code()


class Platform(World):
    """A World whose daemons run in containers. API calls and commands go to the container that is `live`."""

    def __enter__(self):
        self.containers, self.live = [], None
        with contextlib.ExitStack() as cleanup:
            self.servers = cleanup.enter_context(ManagedServers())
            cleanup.callback(self._stop_all)
            self.start("sandbox")
            self.host = docker_host_address()
            self.settings = {**self._blueprint_settings(), **self._sandbox_settings()}
            self._cleanup = cleanup.pop_all()
        return self

    def __exit__(self, *_):
        self._cleanup.close()

    def launch(self, *options, **changes):
        self.containers.append(Container({**self.settings, **changes}, options))
        return self.containers[-1]

    def deploy(self, *options, **changes):
        """Starts a container that accepts World's API token, and routes to it once it is healthy."""
        return self.route_to(self.launch(*options, ADMIN_API_TOKEN=TOKEN, **changes))

    def route_to(self, container):
        self.live, self.gateway_url = container.wait_healthy(), container.url()
        return container

    def sql(self, text, *params):
        return self.servers.sql(text, *params)

    def ctl(self, *args, check=True):
        done = attempt("docker", "exec", self.live.id, "coursegate-ctl", *args)
        assert not check or done.returncode == 0, done.stdout + done.stderr
        return done

    def _blueprint_settings(self):
        settings = {**FIXED_SETTINGS, "PORT": PORT, "RENDER_EXTERNAL_URL": SITE}
        for one in SERVICE["envVars"]:
            if "generateValue" in one:
                settings[one["key"]] = base64.b64encode(secrets.token_bytes(32)).decode()
            elif "fromDatabase" in one:
                settings[one["key"]] = self.forward(self.servers.database_url)
            elif "sync" in one:
                settings[one["key"]] = self.forward(self.servers.amqp_url)
        return settings

    def _sandbox_settings(self):
        urls = dict.fromkeys(("STEPIK_URL", "BOOMSTREAM_URL", "TELEGRAM_API_URL"), self.forward(self.sandbox_url))
        return {**urls, **FAST_SETTINGS["stepik-sync"], "STEPIK_SWEEP_SECONDS": 2, "TELEGRAM_BOT_TOKEN": BOT_TOKEN}

    def forward(self, url):
        """The URL at which containers reach a server that listens on this machine's loopback."""
        server, port = urllib.parse.urlsplit(url).netloc.rpartition("@")[2], free_port()
        listen = f"TCP-LISTEN:{port},bind={self.host},fork,nodelay,backlog=64"
        self.start_program(f"forward-{port}", ["socat", listen, f"TCP:{server},nodelay"], None)
        return url.replace(server, f"{self.host}:{port}")

    def _stop_all(self):
        for number, container in enumerate(self.containers):
            (self.log_dir / f"container-{number}.log").write_text(container.log())
            attempt("docker", "rm", "-f", container.id)
        for name in list(self.processes):
            self.stop(name)
