"""The scripts choose their packages by the Debian release, and change nothing on any other system.

A clone has the same files on every system."""

import os
import pathlib
import re
import shutil
import subprocess

import pytest

from support.external_commands import run

ROOT = pathlib.Path(__file__).resolve().parents[2]
SCRIPTS = ["deploy/local/install", "deploy/package/build", "tests/bench/run"]
OTHER_SYSTEMS = {
    "ubuntu": 'ID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"',
    "debian-11": 'ID=debian\nVERSION_ID="11"',
    "debian-unstable": "ID=debian",
    "macos": None,
}


def run_on(os_release, folder, *command):
    """Runs a command as if no package were installed, and /etc/os-release had this text (None: there is none)."""
    if os_release:
        (folder / "os-release").write_text(os_release)
    (folder / "dpkg-query").symlink_to("/bin/true")
    (folder / "apt-get").symlink_to("/bin/false")
    environment = {"PATH": f"{folder}:{os.defpath}", "COURSEGATE_OS_RELEASE": folder / "os-release"}
    return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=30)


@pytest.mark.parametrize("system", OTHER_SYSTEMS)
@pytest.mark.parametrize("script", SCRIPTS)
def test_another_system_is_left_unchanged_and_pointed_to_docker(tmp_path, script, system):
    clone = tmp_path / "clone"
    for name in SCRIPTS:
        (clone / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(ROOT / name, clone / name)
    before = set(clone.rglob("*"))
    result = run_on(OTHER_SYSTEMS[system], tmp_path, clone / script)
    assert result.returncode == 1 and "With Docker" in result.stderr
    assert set(clone.rglob("*")) == before


@pytest.mark.parametrize("release, server", [(12, "postgresql-15"), (13, "postgresql-17")])
def test_each_release_gets_its_own_packages(tmp_path, release, server):
    result = run_on(f'ID=debian\nVERSION_ID="{release}"', tmp_path, ROOT / "deploy/local/install", "--missing", "run")
    packages = result.stdout.split()
    assert [name for name in packages if name.startswith("postgresql")] == [server]
    assert "rabbitmq-server" in packages


@pytest.mark.parametrize(
    "os_release", [*OTHER_SYSTEMS.values(), "ID=debian\nVERSION_ID=12", "ID=debian\nVERSION_ID=13"]
)
def test_docker_is_used_exactly_where_nothing_can_be_installed(tmp_path, os_release):
    script = '"$0/is-debian"; echo $?; "$0/install"; echo $?'
    assert run_on(os_release, tmp_path, "sh", "-c", script, ROOT / "deploy/local").stdout in ("0\n0\n", "1\n1\n")


def test_a_windows_clone_has_the_same_line_endings(tmp_path):
    run("git", "clone", "--quiet", "--config", "core.autocrlf=true", "--config", "core.eol=crlf", ".", tmp_path)
    files = [line.split() for line in run("git", "ls-files", "--eol", cwd=tmp_path).splitlines()]
    assert [name for stored, written, *_, name in files if stored[2:] != written[2:]] == []


def test_windows_and_macos_can_hold_every_file():
    assert not re.findall(r"(?m)^120000 .*", run("git", "ls-files", "--stage")), "Windows checks links out as text"
    files = map(pathlib.PurePath, run("git", "ls-files", "-co", "--exclude-standard").splitlines())
    paths = {str(path) for file in files for path in (file, *file.parents)} - {"."}
    assert len({path.lower() for path in paths}) == len(paths), "two names differ only in case"
    # Of Windows' 260 characters, 110 are left for the clone's folder.
    refused = re.compile(r'(?i)[<>:"\\|?*]|[. ]$|(^|/)(con|prn|aux|nul|com\d|lpt\d)(\.|$)|.{151}')
    assert list(filter(refused.search, paths)) == []
