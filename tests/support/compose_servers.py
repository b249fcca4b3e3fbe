"""A server with deploy/production in a folder of its own, and a sandbox that outlives it."""
import contextlib
import os
import re
import shutil

import pytest

from support.external_commands import attempt, require_compose, run
from support.packages import build_image
from support.world import COURSE, ROOT, free_port

IMAGE = "coursegate:operations"


class ComposeServer:
    """Its commands are shell scripts that run in deploy/production."""

    def __init__(self, home, sandbox):
        self.home, self.sandbox, self.folder = home, sandbox, home / "deploy/production"
        self.project, self.https_port = f"coursegate-operations-{os.getpid()}", free_port()
        self.env = {name: value for name, value in os.environ.items() if re.match(r"PATH$|DOCKER_", name)}
        self.env.setdefault("DOCKER_CONFIG", os.path.expanduser("~/.docker"))
        self.env |= {"HOME": home, "COMPOSE_PROJECT_NAME": self.project}

    def run(self, script):
        return run("sh", "-exc", script, cwd=self.folder, env=self.env)

    def attempt(self, script):
        return attempt("sh", "-ec", script, cwd=self.folder, env=self.env)

    def ctl(self, command):
        return self.run(f"docker compose run --rm --no-deps -e SANDBOX_URL={self.sandbox} ctl {command}")

    def sql(self, query):
        return self.run(f'docker compose exec postgres psql -U coursegate -Atc "{query}"')

    def copy_files(self):
        shutil.copytree(ROOT / "deploy", self.folder.parent, ignore=shutil.ignore_patterns(".env", "backups"))

    def write_env(self, **more):
        settings = {
            "COURSEGATE_IMAGE": IMAGE,
            "HTTP_PORT": free_port(),
            "HTTPS_PORT": self.https_port,
            "STEPIK_URL": self.sandbox,
            "STEPIK_REQUESTS_PER_SECOND": 20,
            "STEPIK_SWEEP_SECONDS": 2,
            "BOOMSTREAM_URL": self.sandbox,
            "BOOMSTREAM_PLAY_URL": self.sandbox,
            **more,
        }
        (self.folder / ".env").write_text("".join(f"{name}={value}\n" for name, value in settings.items()))
        self.run("./write-env https://localhost")

    def install(self):
        self.copy_files()
        course = {
            "STEPIK_COURSE_ID": COURSE,
            "STEPIK_CLIENT_ID": "sandbox-client",
            "STEPIK_CLIENT_SECRET": "sandbox-secret",
            "BOOMSTREAM_API_KEY": "sandbox-key",
            "BOOMSTREAM_SUBSCRIPTION": "SBXVIDEO",
        }
        self.write_env(MODULES="guest-list", **course)
        self.run("docker compose up --wait")
        self.run(f"sed -i -E '/^({'|'.join(course)})=/d' .env")  # from now on, only SECRET_KEY opens the course's keys

    def assert_videos_open(self):
        assert "videos unlocked" in self.ctl("demo --students 2 --passes 4").splitlines()[-1]

    def destroy(self):
        """Kills the containers, and removes them with all volumes and files."""
        label = f"label=com.docker.compose.project={self.project}"
        for kind, listing, removal in (("container", "-aq", ["-fv"]), ("volume", "-q", []), ("network", "-q", [])):
            if found := run("docker", kind, "ls", listing, "--filter", label).split():
                run("docker", kind, "rm", *removal, *found)
        shutil.rmtree(self.home)


@contextlib.contextmanager
def compose_server(home):
    if require_compose() != ["docker", "compose"]:
        pytest.skip("the pages need Docker Compose 2 or later")
    build_image(IMAGE)
    host = run("docker", "run", "--rm", "--add-host=host:host-gateway", IMAGE, "cat", "/etc/hosts")
    address = re.search(r"([\d.]+)\s+host$", host, re.MULTILINE)[1] + f":{free_port()}"
    sandbox = run("docker", "run", "-d", "-p", f"{address}:8090", "-e", "PORT=8090", IMAGE, "sandbox")
    server = ComposeServer(home, f"http://{address}")
    try:
        server.install()
        yield server
    except BaseException:
        print(server.attempt("docker compose logs --tail 15").stdout)
        raise
    finally:
        attempt("docker", "rm", "-f", sandbox)
        server.destroy()
