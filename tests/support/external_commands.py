"""External commands with a deadline, for the tests of deployments."""
import shlex
import shutil
import subprocess

import pytest

from support.world import ROOT


def attempt(*command, timeout=600, cwd=ROOT, input="", env=None):
    """Runs a command that may fail, and returns its CompletedProcess."""
    return subprocess.run(
        list(map(str, command)), cwd=cwd, input=input, env=env, timeout=timeout, capture_output=True, errors="replace"
    )


def run(*command, **options):
    """Runs a command that must succeed, and returns its output."""
    done = attempt(*command, **options)
    assert done.returncode == 0, f"{shlex.join(done.args)}\n{done.stdout[-8000:]}{done.stderr[-8000:]}"
    return done.stdout.strip()


def require_docker():
    if not shutil.which("docker") or attempt("timeout", 20, "docker", "info").returncode != 0:
        pytest.skip("no Docker engine is running")


def require_compose():
    """Returns the command that starts Compose."""
    require_docker()
    if attempt("docker", "compose", "version").returncode == 0:
        return ["docker", "compose"]
    if not shutil.which("docker-compose"):
        pytest.skip("Docker Compose is not installed")
    return ["docker-compose"]


def make_certificate(host, key, certificate):
    request = f"req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN={host} -addext subjectAltName=DNS:{host}"
    run("openssl", *request.split(), "-keyout", key, "-out", certificate)


def docker_host_address():
    """The address at which containers reach this machine. A new engine does not list it as its network's gateway."""
    lookup = ["--add-host=host:host-gateway", "debian:12-slim", "getent", "ahostsv4", "host"]
    return run("docker", "run", "--rm", *lookup).split()[0]
