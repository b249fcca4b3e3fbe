"""The host's part of deploy/demo and tests/run outside Debian, with dash, a few POSIX tools and a fake docker.

test_other_host.py uses a real engine."""
import os
import shutil
import signal
import subprocess

import pytest

from support.external_commands import attempt
from support.world import ROOT, eventually

TOOLS = "awk cat chown cksum cut dirname env grep id ls mkdir paste rm sed sleep true".split()
FILES = ("deploy/demo", "tests/run", "tests/long-parts.txt", "services/billing/slice.json", "services/billing/demo.env")
both_commands = pytest.mark.parametrize("script", ["deploy/demo", "tests/run"])


class Host:
    def __init__(self, folder):
        self.folder, self.clone = folder, folder / "my clone"
        shutil.copytree(ROOT / "deploy/local", self.clone / "deploy/local")
        for name in FILES:
            (self.clone / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, self.clone / name)
        for name in TOOLS:
            (folder / name).symlink_to(shutil.which(name))
        (folder / "sh").symlink_to(shutil.which("dash"))
        (folder / "docker").symlink_to(ROOT / "tests/support/fake_docker")
        (folder / "calls").touch()
        self.env = {"PATH": str(folder), "FAKE": folder, "COURSEGATE_OS_RELEASE": folder / "missing"}

    def run(self, script, *arguments, **variables):
        return attempt(self.clone / script, *arguments, cwd="/", env={**self.env, **variables}, timeout=60)

    def calls(self, verb):
        calls = [line.split("\t") for line in (self.folder / "calls").read_text().splitlines()]
        return [call[1:] for call in calls if call[0] == verb]

    def values_of(self, option):
        """In the last container's command line."""
        words = self.calls("create")[-1]
        return [value for name, value in zip(words, words[1:]) if name == option]


@pytest.fixture
def host(tmp_path):
    return Host(tmp_path)


@both_commands
def test_an_unusable_docker_gets_its_remedy(host, script):
    results = {
        "usermod -aG docker": host.run(script, ENGINE_ERROR="connect: permission denied"),
        "systemctl start docker": host.run(script, ENGINE_ERROR="Cannot connect to the Docker daemon"),
    }
    (host.folder / "docker").unlink()
    results["Install Docker"] = host.run(script)
    for remedy, done in results.items():
        assert done.returncode == 1 and remedy in done.stderr
    assert not (host.clone / ".local").exists()


def test_help_and_mistakes_need_no_image(host):
    for command, variables, code, text in (
        ("deploy/demo --help", {}, 0, "--once"),
        ("deploy/demo --wrong", {}, 2, "unknown option"),
        ("deploy/demo", {"PORT": "http"}, 1, "PORT must be"),
        ("deploy/demo", {"PORT": "65536"}, 1, "PORT must be"),
        ("deploy/demo", {"IS_RUNNING": "true"}, 1, "already running"),
        ("deploy/demo ctl status", {}, 1, "no demo is running"),
        ("deploy/local/docker/run clean", {"IS_RUNNING": "true"}, 1, "Nothing was deleted"),
        ("tests/run --help", {}, 0, "--only"),
        ("tests/run --only", {}, 2, "--only"),
        ("tests/run --module shop", {}, 2, "billing"),
        ("tests/run --long", {}, 2, "soak"),
        ("tests/run --long readme", {}, 1, "needs Debian"),
    ):
        done = host.run(*command.split(), **variables)
        assert done.returncode == code and text in done.stdout + done.stderr, command
    assert host.calls("build") + host.calls("create") + host.calls("volume") == []


def test_the_demo_gets_free_local_ports_and_the_settings(host):
    assert host.run("deploy/demo", PORT="9000", BUSY_PORTS="9000 18000", LANG="uk_UA", LC_ALL="").returncode == 0
    assert host.values_of("--publish") == ["127.0.0.1:9001:9001", "127.0.0.1:18024-18047:18024-18047"]
    assert {"PORT=9001", "DEMO_PUBLISHED_PORTS=18024-18047", "DEMO_LOCALE=uk_UA", "MODULES"} < {
        *host.values_of("--env")
    }
    assert host.values_of("--mount") == [f'type=bind,"source={host.clone}",target=/clone,readonly']


def test_arguments_and_exit_codes_pass_through(host):
    assert host.run("tests/run", "--only", "input_test", "a * b", EXIT_CODE="3").returncode == 3
    assert host.calls("create")[0][-4:] == ["tests/run", "--only", "input_test", "a * b"]
    assert host.run("deploy/demo", "ctl", "users", "Ann Lee", IS_RUNNING="true", EXIT_CODE="4").returncode == 4
    assert host.calls("exec")[0][-3:] == ["ctl", "users", "Ann Lee"] and "--tty=false" in host.calls("exec")[0]


def test_reports_belong_to_the_owner_of_the_clone(host):
    if os.geteuid() == 0:  # as under sudo
        shutil.chown(host.clone, "nobody")
    assert ".local/reports" in host.run("tests/run", EXIT_CODE="1").stderr
    assert {(host.clone / name).owner() for name in (".local", ".local/reports")} == {host.clone.owner()}


def test_only_other_packages_need_a_new_image(host):
    host.run("deploy/demo")
    host.run("deploy/demo")
    assert len(host.calls("build")) == 1
    (host.clone / "deploy/local/packages").write_text("[build]\nmake\n")
    host.run("deploy/demo")
    assert len(host.calls("build")) == 2


@pytest.mark.parametrize("name", ["SIGINT", "SIGTERM", "SIGHUP", "SIGKILL"])
def test_a_signal_to_a_background_job_removes_the_container(host, name):
    command = ["sh", "-c", "trap '' INT; exec deploy/demo"]
    env = {**host.env, "KEEPS_RUNNING": "yes", "EXIT_CODE": "143"}
    process = subprocess.Popen([shutil.which("env"), "--default-signal", *command], cwd=host.clone, env=env)
    try:
        eventually(60, "the output is shown", lambda: host.calls("logs"))
        process.send_signal(signal.Signals[name])
        assert process.wait(60) == (-9 if name == "SIGKILL" else 130)
    finally:
        process.kill()
    eventually(60, "the container is removed", lambda: ["--force", "the-container"] in host.calls("rm"))
