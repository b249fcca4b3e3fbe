"""The getting-started commands, on a fresh clone of HEAD and without anything that was built on this machine."""
import os
import resource
import subprocess
import sys

import pytest

from support.debian_machines import CERTIFICATES, micromamba
from support.external_commands import attempt, require_compose

pytestmark = [pytest.mark.optimised, pytest.mark.timeout(75 * 60)]
on_each_release = pytest.mark.parametrize("release", [12, 13])


def run_on_bare_debian(clone, release, command, minutes):
    """The container has only the toolchain. It trusts the same certificates as this machine, and may open as many files."""
    name = f"coursegate-from-nothing-{os.getpid()}"
    options = [
        f"--name={name}",
        "--init",
        "--network=host",
        "--shm-size=5g",  # tests/run keeps its database there
        f"--ulimit=nofile={resource.getrlimit(resource.RLIMIT_NOFILE)[1]}",
        f"--volume={clone}:/clone:ro",
        f"--volume={micromamba()}:/usr/local/bin/micromamba:ro",
        f"--volume={CERTIFICATES}:{CERTIFICATES}:ro",
        "--env=NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt",
    ]
    script = f"""apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git >/dev/null 2>&1
        git clone --quiet /clone /coursegate && cd /coursegate
        deploy/local/install-toolchain --with-node
        exec {command}"""
    try:
        subprocess.run(
            ["docker", "run", *options, f"debian:{release}-slim", "bash", "-euc", script],
            check=True,
            timeout=minutes * 60,
        )
    finally:
        attempt("docker", "rm", "-fv", name)


@pytest.mark.long("from-nothing-demo")
@on_each_release
def test_demo(clone, release):
    run_on_bare_debian(clone, release, "deploy/demo --once", minutes=25)


@pytest.mark.long("from-nothing-demo")
def test_compose(clone):
    """The image is compiled without any cached layer."""
    require_compose()
    command = [sys.executable, "-m", "pytest", "--capture=no", "tests/integration/test_compose.py"]
    subprocess.run(
        command, cwd=clone, env={**os.environ, "COMPOSE_BUILD_OPTIONS": "--no-cache"}, check=True, timeout=50 * 60
    )


@pytest.mark.long("from-nothing-tests")
@on_each_release
def test_tests(clone, release):
    run_on_bare_debian(clone, release, "tests/run", minutes=70)
