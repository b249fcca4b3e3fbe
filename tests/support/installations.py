"""Runs the commands of an installation as an operator does."""
import contextlib
import os
import re
import shlex

from support.external_commands import attempt
from support.world import eventually, free_port

DOMAIN = "learn.localhost"  # Caddy asks no public authority for its certificate
PRESS_ENTER = "while echo; do sleep 1; done"  # a program may discard what was typed before its question


def in_terminal(*commands):
    """A shell command that runs these in one terminal, and stops at the first failure."""
    return shlex.join(["script", "-qec", shlex.join(["bash", "-exc", "\n".join(commands)]), "/dev/null"])


def wait_for_page(url, *options):
    eventually(120, url, lambda: attempt("curl", "-kfs", "--max-time", 30, *options, url).returncode == 0, every=0.5)


@contextlib.contextmanager
def compose_project(folder, **settings):
    """Yields an environment with its own project name and ports, which Compose prefers to .env."""
    env = {
        **{name: value for name, value in os.environ.items() if re.match(r"PATH$|HOME$|DOCKER_", name)},
        **settings,
        "COMPOSE_PROJECT_NAME": f"coursegate-installation-{os.getpid()}",
        "HTTP_PORT": str(free_port()),
        "HTTPS_PORT": str(free_port()),
    }
    try:
        yield env
    except BaseException:
        print(attempt("docker", "compose", "logs", "--tail", 20, cwd=folder, env=env).stdout)
        raise
    finally:
        attempt("docker", "compose", "down", "-v", "--remove-orphans", cwd=folder, env=env)
