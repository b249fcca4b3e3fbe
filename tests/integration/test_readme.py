"""The commands under "For a real course" in README.md lead from a clone of HEAD to a playing video.

They run in a terminal, where Enter answers every question. Only the domain is replaced, and the settings point to the
sandbox. Nothing is compiled if COURSEGATE_PACKAGES names ready packages.
"""
import re
import shlex
import subprocess
import time
import urllib.parse

import pytest

from support.debian_machines import bare_machines, micromamba
from support.external_commands import attempt, docker_host_address, require_compose, require_docker, run
from support.free_courses import SIGN_IN
from support.installations import DOMAIN, PRESS_ENTER, compose_project, in_terminal, wait_for_page
from support.node import run_node
from support.packages import add_to_build_context, debian_release, ready_packages
from support.programs import program
from support.world import COURSE, call, free_port

pytestmark = [pytest.mark.long("readme"), pytest.mark.optimised]

PLAYER_HOST = "player.localhost"  # an HTTPS page may embed it without HTTPS
COMMAND_SECONDS = 60 * 60


@pytest.fixture
def sandbox():
    """The URL of a sandbox that both the containers and the browser can reach."""
    require_docker()
    host, port = docker_host_address(), free_port()
    url = f"http://{host}:{port}"
    with subprocess.Popen([program("sandbox")], env={"HOST": host, "PORT": str(port), "LOG_LEVEL": "error"}) as process:
        try:
            wait_for_page(f"{url}/control/courses")
            yield url
        finally:
            process.kill()


def sandbox_settings(sandbox):
    player = f"http://{PLAYER_HOST}:{urllib.parse.urlsplit(sandbox).port}"
    return {"STEPIK_URL": sandbox, "BOOMSTREAM_URL": sandbox, "BOOMSTREAM_PLAY_URL": player, **SIGN_IN}


def readme_commands(clone, introduction):
    """The lines of the code block that follows these words."""
    section = (clone / "README.md").read_text().split("\n## For a real course\n")[1].split("\n## ")[0]
    block = re.search(rf"{introduction}.*?^```sh\n(.*?)^```", section, re.MULTILINE | re.DOTALL)[1]
    return block.replace("learn.example.org", DOMAIN).splitlines()


def assert_video_plays(output, proxy, sandbox):
    """`output` is what the commands printed, and `proxy` is the HOST:PORT that serves HTTPS."""
    wait_for_page(f"https://{DOMAIN}/login", "--connect-to", f"::{proxy}")
    enrollment = {"course": COURSE, "list": [{"user": 4242, "passed_lessons": 3}]}
    call(sandbox, "POST", "/control/students", enrollment)
    facts = {
        "link": re.search(rf"https://{DOMAIN}/login/link\S+", output)[0],
        "email": "you@example.org",
        "course": COURSE,
        "student": 4242,
        "hosts": {DOMAIN: proxy, PLAYER_HOST: urllib.parse.urlsplit(sandbox).hostname},
    }
    print(run_node("first_video.mjs", facts))


@pytest.mark.parametrize("release", [debian_release(ready_packages())] if ready_packages() else [13, 12])
def test_debian(clone, sandbox, release):
    commands = readme_commands(clone, "On Debian 12 or 13")
    with bare_machines() as boot:
        machine = boot("learn", release)
        machine.upload(f"{clone}/.", "/srv/coursegate")
        if ready_packages():
            machine.upload(ready_packages(), "/srv/coursegate/dist")
            commands[commands.index("deploy/package/build")] = "apt-get update"
        else:
            machine.upload(micromamba(), "/usr/local/bin/")
            machine.install("ca-certificates")
            machine.run("/srv/coursegate/deploy/local/install-toolchain", timeout=COMMAND_SECONDS)
        output = ""
        for command in commands:
            if command.startswith("coursegate-ctl setup"):
                machine.add_settings(**sandbox_settings(sandbox))
            started_at = time.monotonic()
            script = f"cd /srv/coursegate && {PRESS_ENTER} | {in_terminal(command)}"
            output += machine.run(script, timeout=COMMAND_SECONDS) + "\n"
            print(f"{time.monotonic() - started_at:5.0f} s  {command}")
        assert_video_plays(output, f"{machine.address()}:443", sandbox)


def assert_settings_are_kept(folder):
    before = (folder / ".env").read_text()
    run(folder / "write-env")
    assert (folder / ".env").read_text() == before
    assert (folder / ".env").stat().st_mode & 0o077 == 0
    assert run("git", "status", "--porcelain", cwd=folder) == "", "the secrets could be committed"
    refused = attempt(folder / "write-env", DOMAIN)
    assert refused.returncode != 0 and "APP_URL" in refused.stderr
    assert (folder / ".env").read_text() == before


def test_docker(clone, sandbox):
    """Replaces this machine's image `coursegate`, as the README does."""
    if require_compose() != ["docker", "compose"]:
        pytest.skip("the README needs Docker Compose 2 or later")
    commands = readme_commands(clone, "With Docker")
    if ready_packages():
        commands[0] += " " + shlex.join(add_to_build_context(ready_packages(), clone))
    folder = clone / "deploy/production"
    with compose_project(folder, **sandbox_settings(sandbox)) as env:
        output = run("sh", "-c", in_terminal(*commands), cwd=clone, env=env, timeout=COMMAND_SECONDS)
        assert_video_plays(output, f"127.0.0.1:{env['HTTPS_PORT']}", sandbox)
    assert_settings_are_kept(folder)
