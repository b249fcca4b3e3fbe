"""installation.md leads from the files of a release to a running site, without a clone or a compiler.

COURSEGATE_RELEASE names the folder that deploy/release has filled. Without it, a clone of HEAD is built first.
"""
import os
import re
import shutil

import pytest

from support.debian_machines import bare_machines
from support.documented_commands import commands_after
from support.external_commands import attempt, require_docker, run
from support.installations import DOMAIN, PRESS_ENTER, compose_project, in_terminal, wait_for_page
from support.world import ROOT

pytestmark = [pytest.mark.long("release"), pytest.mark.optimised, pytest.mark.timeout(80 * 60)]


@pytest.fixture(scope="module")
def dist(tmp_path_factory):
    require_docker()
    if folder := os.environ.get("COURSEGATE_RELEASE"):
        return ROOT / folder
    clone = tmp_path_factory.mktemp("clone")
    run("git", "clone", "--quiet", ".", clone)
    run(clone / "deploy/release", timeout=70 * 60)
    return clone / "dist"


def download(dist, folder, *patterns):
    for pattern in ("SHA256SUMS", *patterns):
        for file in dist.rglob(pattern):
            shutil.copy(file, folder)


def commands_of(heading):
    return in_terminal(commands_after("installation.md", f"## {heading}").replace("learn.example.org", DOMAIN))


def assert_link_opens(output, proxy):
    wait_for_page(re.search(rf"https://{DOMAIN}/login/link\S+", output)[0], "--connect-to", f"::{proxy}")


@pytest.mark.parametrize("release", [12, 13])
def test_debian(dist, tmp_path, release):
    download(dist, tmp_path, "coursegate_*.deb")
    with bare_machines() as boot:
        machine = boot("learn", release)
        machine.upload(tmp_path, "/srv/downloads")
        script = f"cd /srv/downloads && {PRESS_ENTER} | {commands_of('Installing on Debian')}"
        output = machine.run(script, timeout=20 * 60)
        machine.wait_ready()
        assert_link_opens(output, f"{machine.address()}:443")


def test_compose(dist, tmp_path):
    download(dist, tmp_path, "coursegate_*.image.tar.gz", "coursegate-compose_*")
    image = re.search(r"coursegate:\S+", (dist / "images").read_text())[0]
    attempt("docker", "rmi", image)  # it must come from the file
    folder = tmp_path / "coursegate/deploy/production"
    with compose_project(folder) as env:
        output = run("sh", "-c", commands_of("Installing with Docker Compose"), cwd=tmp_path, env=env)
        assert_link_opens(output, f"127.0.0.1:{env['HTTPS_PORT']}")
        assert run("docker", "compose", "ps", "--format={{.Image}}", "web-gateway", cwd=folder, env=env) == image
