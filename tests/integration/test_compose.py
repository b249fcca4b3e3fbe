"""`docker compose up` from this tree: first the core with three stepik-sync, then all modules on top of its data.

Skipped without a Docker engine. COMPOSE_BUILD_OPTIONS, such as --no-cache, go to the build of the core."""
import contextlib
import os
import pathlib
import sys
import time

import pytest
from support.external_commands import attempt, require_compose, run
from support.world import ROOT, call, eventually, free_port, services, wait

pytestmark = pytest.mark.timeout(90 * 60)  # the first test waits for the images

TOKEN = "development-token-0123456789"
DAEMONS = services.core()
CORE_SERVICES = {*DAEMONS, "sandbox", "postgres", "rabbitmq", "broker-config", "migrate", "keep-queues", "demo"}


class Project:
    def __init__(self, folder):
        self.env_file = env_file = folder / ".env"
        env_file.touch()
        self.name = f"coursegate-test-{os.getpid()}"
        self.command = [*require_compose(), "-p", self.name, "--env-file", env_file]
        ports = {f"{name}_PORT": str(free_port()) for name in ("GATEWAY", "SANDBOX", "EDGE", "RTMP")}
        self.env = {**os.environ, **ports}

    def compose(self, *arguments, **options):
        return run(*self.command, *arguments, env=self.env, **options)

    def add_modules(self):
        self.env_file.write_text((ROOT / "deploy/modules.env").read_text())

    def url(self, name, scheme="http"):
        return f"{scheme}://127.0.0.1:{self.env[f'{name}_PORT']}"

    def containers(self, *names):
        found = {name: self.compose("ps", "-q", name).split() for name in names}
        assert all(found.values()), f"a service has no container: {found}"
        return [container for containers in found.values() for container in containers]

    def wait_for_videos(self, since):
        (demo,) = self.containers("demo")

        def are_videos_unlocked():
            log = attempt("docker", "logs", "--since", since, demo)
            return "videos unlocked" in log.stdout + log.stderr

        eventually(240, "the sample course's videos open", are_videos_unlocked, every=0.5)

    def check_stream(self, *edges):
        """Streams a lesson, and watches it at these edges and behind the published port."""
        wait_healthy(*self.containers("stage", "box-office"))
        addresses = ",".join((*edges, self.url("EDGE")))
        ffmpeg = "docker run --rm --network host coursegate-dev:media ffmpeg".split()
        arguments = (self.url("GATEWAY"), TOKEN, addresses, self.url("RTMP", "rtmp") + "/live", *ffmpeg)
        environment = {**os.environ, "PYTHONPATH": f"{ROOT}/tests:{ROOT}/deploy/local"}
        run(sys.executable, "-m", "support.deployed_stream", *arguments, env=environment)


def inspect(name, template):
    return run("docker", "inspect", "-f", template, name)


def health(container):
    return inspect(container, "{{.State.Health.Status}}")


def wait_healthy(*containers):
    for container in containers:
        name = inspect(container, "{{.Name}}")
        eventually(60, f"{name} is healthy", lambda: health(container) == "healthy", every=0.5)


def cpu_seconds(containers):
    """The processor time of the engine and these containers, including their child processes that have ended."""
    pids = attempt("pgrep", "dockerd|containerd").stdout.split()
    for container in containers:
        pids += run("docker", "top", container, "-o", "pid").split()[1:]
    ticks = 0
    for pid in pids:
        with contextlib.suppress(OSError):
            fields = pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(") ", 1)[1].split()
            ticks += sum(map(int, fields[11:15]))  # utime, stime, cutime and cstime
    return ticks / os.sysconf("SC_CLK_TCK")


def is_demo_stream_live(project):
    show = run("docker", "logs", *project.containers("demo-stream")).splitlines()[-1:]
    status, stream = call(project.url("GATEWAY"), "GET", f"/v1/streams/{''.join(show)}", token=TOKEN)
    return status == 200 and stream.get("state") == "live"


@pytest.fixture(scope="module")
def core(tmp_path_factory):
    project = Project(tmp_path_factory.mktemp("compose"))
    project.compose("build", *os.environ.get("COMPOSE_BUILD_OPTIONS", "").split(), timeout=30 * 60)
    try:
        project.compose("up", "-d", "--scale", "stepik-sync=3")
        project.wait_for_videos(since=0)
        yield project
    finally:
        log = ROOT / ".local" / "log" / "compose.log"
        log.parent.mkdir(parents=True, exist_ok=True)
        log.write_text("".join(attempt(*project.command, verb, env=project.env).stdout for verb in ("ps", "logs")))
        print(f"logs: {log}")
        project.compose("down", "-v", "--remove-orphans")


@pytest.fixture(scope="module")
def project(core):
    """The same system after all modules were added, so the tests of the core alone must come first."""
    core.add_modules()
    core.compose("build", timeout=30 * 60)
    core.compose("up", "-d", "--scale", "stepik-sync=3", "--scale", "edge=2")
    core.wait_for_videos(since=0)
    eventually(180, "the demo's own lesson is live", lambda: is_demo_stream_live(core), every=1)
    core.compose("stop", "demo-stream")  # a system that streams is not idle
    return core


def test_only_the_core_is_built_and_started(core):
    assert set(core.compose("config", "--services").split()) == CORE_SERVICES
    programs = run("docker", "run", "--rm", "coursegate-dev:core", "ls", "/usr/lib/coursegate")
    assert set(programs.split()) == {*DAEMONS, "sandbox", "coursegate-ctl"}
    core.compose("exec", "-T", "demo", "coursegate-ctl", "status")


def test_the_scaled_daemons_are_healthy(core):
    assert len(core.containers("stepik-sync")) == 3
    wait_healthy(*core.containers(*DAEMONS, "sandbox"))
    assert call(core.url("GATEWAY"), "GET", "/healthz")[0] == 200
    assert call(core.url("SANDBOX"), "GET", "/")[0] < 400


def test_the_added_modules_are_healthy(project):
    wait_healthy(*project.containers(*services.daemons(), "origin", "edge"))


def test_migrate_refuses_to_drop_a_module_with_data(project):
    done = attempt(*project.command, "run", "--rm", "-T", "--no-deps", "-e", "MODULES=", "migrate", env=project.env)
    assert done.returncode == 1
    assert "tickets.shows" in done.stdout + done.stderr


@pytest.mark.usefixtures("project")
@pytest.mark.parametrize("image", ["coursegate-dev:core", "coursegate-dev:modules", "coursegate-dev:media"])
def test_the_image_does_not_run_as_root(image):
    assert inspect(image, "{{.Config.User}}") not in ("", "root", "0")


def test_each_edge_serves_a_live_lesson(project):
    url = "{{range .NetworkSettings.Networks}}http://{{.IPAddress}}:8105{{end}}"
    project.check_stream(*(inspect(edge, url) for edge in project.containers("edge")))


@pytest.mark.long("idle-containers")
@pytest.mark.optimised
@pytest.mark.speed
def test_an_idle_system_uses_little_processor_time(project):
    """The goal is 10 % of a core, with the engine. Machines differ, so only twice that fails."""
    running = run("docker", "ps", "-q", "--filter", f"label=com.docker.compose.project={project.name}").split()
    wait(30)  # the first notifications go out, and the health checks settle
    before = cpu_seconds(running)
    wait(120)
    share = (cpu_seconds(running) - before) / 120
    print(f"idle: {share:.1%} of a core")
    assert share <= 0.2


def test_a_hanging_daemon_becomes_unhealthy(project):
    (daemon,) = project.containers("boomstream-grant")
    wait_healthy(daemon)
    run("docker", "kill", "--signal", "STOP", daemon)
    try:
        eventually(31, "the daemon is unhealthy", lambda: health(daemon) == "unhealthy", every=0.5)
    finally:
        run("docker", "kill", "--signal", "CONT", daemon)
    wait_healthy(daemon)


def test_everything_comes_back_after_a_reboot(project):
    """The engine starts containers in any order. Here the daemons come before their database and broker."""
    everything = project.containers("demo", *DAEMONS, "edge", "origin", "stage", "postgres", "rabbitmq", "sandbox")
    daemons = project.containers(*DAEMONS)
    for container in everything:
        assert inspect(container, "{{.HostConfig.RestartPolicy.Name}}") == "unless-stopped"
    run("docker", "kill", *everything)
    killed_at = int(time.time())
    run("docker", "start", *everything)
    project.wait_for_videos(since=killed_at)  # the sandbox has forgotten its buyers, but the database has not
    wait_healthy(*daemons)
    project.check_stream()


def test_migrate_runs_again_beside_the_daemons(project):
    project.compose("run", "--rm", "-T", "migrate")
