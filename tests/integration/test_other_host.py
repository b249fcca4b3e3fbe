"""The README's Quick start with a real Docker engine, on a host that says it is Ubuntu, as a user other than root.

KEPT_CLONE names a clone of that user to test instead of a fresh one. It keeps its volume, and so its build."""
import contextlib
import os
import pathlib
import re
import signal
import socket
import subprocess
import tempfile

import pytest

from integration import test_demo as checks
from support.external_commands import attempt, require_docker, run
from support.world import ROOT, Visitor, eventually

pytestmark = [pytest.mark.long("other-host"), pytest.mark.optimised]

AS_USER = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--groups=docker"] if os.geteuid() == 0 else []
BUILD_SECONDS = 60 * 60


class Host:
    def __init__(self, home):
        self.home, self.clone = home, pathlib.Path(os.environ.get("KEPT_CLONE", home / "my clone"))
        if not self.clone.exists():
            run("git", "clone", "--quiet", "--no-hardlinks", "--config", "core.autocrlf=true", ".", self.clone)
        (home / "os-release").write_text('ID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"\n')
        if AS_USER:
            run("chown", "-R", "nobody:", home)
        self.env = {"PATH": os.environ["PATH"], "HOME": home, "COURSEGATE_OS_RELEASE": home / "os-release"}
        self.env.update({name: value for name, value in os.environ.items() if "DOCKER_" in name})
        self.volume = "coursegate-" + run("cksum", input=f"{self.clone}\n").split()[0]
        block = re.search(r"(?s)## Quick start.*?```sh\n(.*?)```", (ROOT / "README.md").read_text())[1]
        self.demo_command, self.test_command = (line.split("#")[0] for line in block.splitlines())

    def run(self, command, code=0):
        done = attempt(*AS_USER, "dash", "-c", command, cwd=self.clone, env=self.env, timeout=BUILD_SECONDS)
        assert done.returncode == code, done.stdout + done.stderr
        return done.stdout + done.stderr

    def assert_nothing_is_left(self):
        assert run("docker", "ps", "--all", "--quiet", "--filter", f"volume={self.volume}") == ""
        assert run("find", self.clone, "-user", "root") == ""


class Demo(checks.Demo):
    def __init__(self, host, **variables):
        self.output = host.home / "output"
        with self.output.open("w") as output:
            self.process = subprocess.Popen(
                [*AS_USER, *host.demo_command.split()],
                cwd=host.clone,
                env={**host.env, **variables},
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )
        self.pid = self.process.pid

    def has_ended(self):
        return self.process.poll() is not None


@contextlib.contextmanager
def running_demo(host, **variables):
    demo = Demo(host, **variables)
    try:
        demo.wait_for_output("The demo is running", BUILD_SECONDS)
        yield demo
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(demo.pid, signal.SIGINT)  # as Ctrl-C does
        code = demo.process.wait(120)
        print(demo.output.read_text())
    assert code == 0
    host.assert_nothing_is_left()


@pytest.fixture(scope="module")
def host():
    require_docker()
    with tempfile.TemporaryDirectory(prefix="coursegate-host-") as home:
        new = Host(pathlib.Path(home))
        yield new
        if "KEPT_CLONE" not in os.environ:
            new.run("deploy/local/docker/run clean")
            assert new.volume not in run("docker", "volume", "ls")


class TestFullDemo:
    @pytest.fixture(scope="class")
    def demo(self, host):
        with socket.create_server(("127.0.0.1", 0)) as busy:
            with running_demo(host, PORT=str(busy.getsockname()[1])) as demo:
                yield demo

    def test_every_printed_link_opens(self, demo):
        author = checks.sign_in_by_demo_link(demo, checks.site_of(demo), "author")
        links = set(re.findall(r"http://127\.0\.0\.1:\d+(?!\d|/v1/)[^\s,;]*", demo.output.read_text()))
        ports = re.findall(r":(\d+) ", demo.wait_for_output("metrics, readiness .*")[0])
        assert len(links) > 10 and len(ports) > 10
        for link in [*links, *(f"http://127.0.0.1:{port}/metrics" for port in ports)]:
            assert author.get(link), link

    @pytest.mark.parametrize(
        "check",
        [
            checks.test_a_video_from_the_history_plays,
            checks.test_the_mailbox_shows_sign_in_codes,
            checks.test_the_live_lesson_plays,
        ],
    )
    def test_what_the_links_lead_to(self, demo, check):
        check(demo, checks.site_of(demo))

    def test_a_buyer_reaches_the_payment_page(self, demo):
        ann = checks.sign_in_by_demo_link(demo, checks.site_of(demo), "student")
        product = re.search(r'href="(/shop/[0-9a-f-]{36})">Python from', Visitor(ann.site).get("/"))[1]
        method = re.search(r'name="payment_method" value="(stripe [^"]+)"', ann.get(product))[1]
        ann.send(product, f"{product}/order", payment_method=method)
        order = re.search(r"/purchases/[0-9a-f-]{36}", ann.get("/purchases"))[0]
        link = eventually(60, "the payment link", lambda: re.search(r'http://[^"]+/stripe/pay/\w+', ann.get(order)))
        assert ann.get(link[0]) == (ROOT / "services/sandbox/page/pay.html").read_text()

    def test_the_printed_commands_work(self, host, demo):
        assert "ann@example.org" in host.run("deploy/demo ctl users ann")
        assert "Python" in host.run(demo.wait_for_output("curl -H .*")[0])
        assert host.run(demo.wait_for_output("logs +(docker .*)")[1])
        host.run(demo.wait_for_output(r"(docker .*) PID: .*?(\d+) stepik-sync").expand(r"\1 \2"))
        demo.wait_for_output(r"stepik-sync was killed[^~]*lost: nothing")
        assert "already running" in host.run(host.demo_command, code=1)

    def test_ports_are_published_only_locally(self, host, demo):
        assert set(re.findall(r"-> (.*):", run("docker", "port", f"{host.volume}-demo"))) == {"127.0.0.1"}


def test_a_second_run_reuses_the_build_and_follows_the_variables(host):
    host.run(f"{host.demo_command} --once")
    with running_demo(host, MODULES="", LANG="uk_UA.UTF-8") as demo:
        assert "Python з нуля" in checks.sign_in_by_demo_link(demo, checks.site_of(demo), "student").first_page
        assert not re.search("(?i)installing|/shop|locale", demo.output.read_text())
    assert "no work to do" in (host.clone / ".local/demo/log/build.log").read_text()


def test_the_tests_see_edits_and_leave_reports(host):
    command = f"{host.test_command} --only lint/json-yaml"
    host.run("echo '{' >broken.json")
    try:
        assert "0 passed, 1 failed" in host.run(command, code=1)
    finally:
        (host.clone / "broken.json").unlink()
    assert "broken.json" in (host.clone / ".local/reports/selection.xml").read_text()
    output = host.run(command)
    assert "1 passed, 0 failed" in output and "installing" not in output.lower()
    host.assert_nothing_is_left()


@pytest.mark.parametrize("name", ["db_pgtest '[plans]'", "newcomer_passes_a_lesson"])
def test_the_tests_have_their_servers_and_a_browser(host, name):
    assert " passed, 0 failed" in host.run(f"{host.test_command} --only {name}")
    host.assert_nothing_is_left()
