"""Bare Debian machines with systemd, in containers, for the tests of the packages."""
import contextlib
import os
import pathlib
import shutil
import tempfile

import pytest

from support.external_commands import attempt, require_docker, run
from support.packages import debian_release, ready_packages
from support.programs import all_programs
from support.world import COURSE, eventually

SETTINGS = "/etc/coursegate/coursegate.env"
CERTIFICATES = "/usr/local/share/ca-certificates"
SANDBOX = "http://127.0.0.1:8090"
APT_INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get install -y -qq"
# SYS_PTRACE lets root read the environment of other users' processes, as on a real machine.
# The machine trusts the same certificates as this one.
CONTAINER_OPTIONS = f"""
    -v {CERTIFICATES}:{CERTIFICATES}:ro
    --cap-add SYS_ADMIN --cap-add SYS_PTRACE --security-opt seccomp=unconfined --security-opt apparmor=unconfined
    --cgroupns=host -v /sys/fs/cgroup:/sys/fs/cgroup:rw --tmpfs /run:exec --tmpfs /tmp""".split()
ALL_READY = rf"""
    sed -n "s/^ADMIN_PORT_\(.*\)=/\1 /p" {SETTINGS} | tr A-Z_ a-z- | while read -r daemon port; do
      [ ! -x "/usr/lib/coursegate/$daemon" ] || ADMIN_PORT=$port coursegate-ctl ready || exit 1
    done"""


class DebianMachine:
    """Its commands are shell scripts that run as root."""

    def __init__(self, name):
        self.name, self.container = name, f"{name}-{os.getpid()}"

    def boot(self, release, debian_packages):
        # Unlike a server, Debian's image has a policy-rc.d that keeps installed services from starting.
        dockerfile = f"""FROM debian:{release}-slim
            RUN apt-get update && {APT_INSTALL} --no-install-recommends systemd systemd-sysv dbus curl {debian_packages}
            RUN rm -f /usr/sbin/policy-rc.d
            CMD ["/lib/systemd/systemd"]"""
        image = f"coursegate-machine:{release}"
        run("docker", "build", "-t", image, "-", input=dockerfile)
        run("docker", "run", "-d", "--name", self.container, "--hostname", self.name, *CONTAINER_OPTIONS, image)
        self.wait_for("systemctl is-system-running", 120)

    def run(self, script, **options):
        return run("docker", "exec", "-i", self.container, "sh", "-c", script, **options)

    def attempt(self, script):
        return attempt("docker", "exec", self.container, "sh", "-c", script, timeout=120)

    def wait_for(self, script, seconds=60):
        eventually(seconds, f"on {self.name}: {script}", lambda: self.attempt(script).returncode == 0, every=0.5)

    def wait_ready(self, seconds=60):
        self.wait_for(ALL_READY, seconds)

    def reboot(self):
        run("docker", "restart", "-t", 30, self.container)

    def address(self):
        return run("docker", "inspect", "-f", "{{.NetworkSettings.Networks.bridge.IPAddress}}", self.container)

    def upload(self, source, target):
        run("docker", "cp", source, f"{self.container}:{target}")

    def setting(self, name):
        value = self.run(f"sed -n 's/^{name}=//p' {SETTINGS}")
        assert value, f"{name} is not set"
        return value

    def add_settings(self, **settings):
        self.run(f"cat >>{SETTINGS}", input="".join(f"{name}={value}\n" for name, value in settings.items()))

    def install(self, arguments="/root/coursegate_*.deb"):
        self.run(f"apt-get update -qq && {APT_INSTALL} {arguments}")

    def start_sandbox(self):
        self.run(f"{APT_INSTALL} /root/coursegate-sandbox_*.deb")
        self.run("systemd-run -q --setenv=PORT=8090 /usr/lib/coursegate/sandbox")

    def set_up(self, modules="all"):
        """Connects the sandbox's course and starts the daemons. Returns the output of `setup`."""
        output = self.run(
            "STEPIK_CLIENT_ID=sandbox-client STEPIK_CLIENT_SECRET=sandbox-secret"
            " BOOMSTREAM_API_KEY=sandbox-key BOOMSTREAM_SUBSCRIPTION=SBXVIDEO"
            f" coursegate-ctl setup --yes --admin olga@example.org --course {COURSE} --modules '{modules}'"
            f" --set STEPIK_URL={SANDBOX} --set BOOMSTREAM_URL={SANDBOX}"
            " --set STEPIK_REQUESTS_PER_SECOND=20 --set STEPIK_SWEEP_SECONDS=2"
        )
        self.run("systemctl start coursegate.target")
        return output

    def assert_videos_open(self):
        assert "videos unlocked" in self.run(f"SANDBOX_URL={SANDBOX} coursegate-ctl demo").splitlines()[-1]


def micromamba():
    """This machine's program, with which deploy/local/install-toolchain gives a bare Debian its compiler."""
    return shutil.which("micromamba") or pytest.skip("micromamba is not installed")


@contextlib.contextmanager
def bare_machines():
    """Yields a function that boots a machine. A failure prints the end of each machine's journal."""
    require_docker()
    machines = []

    def boot(name, release, debian_packages=""):
        machine = DebianMachine(name)
        machines.append(machine)
        machine.boot(release, debian_packages)
        return machine

    try:
        yield boot
    except BaseException:
        for machine in machines:
            print(f"== {machine.name}\n{machine.attempt('journalctl --no-pager -n 60').stdout}")
        raise
    finally:
        for machine in machines:
            attempt("docker", "rm", "-fv", machine.container)


@contextlib.contextmanager
def debian_machines():
    """Like bare_machines(), with our packages in each machine's /root: those in COURSEGATE_PACKAGES, or new ones of the
    built programs. The machines run the Debian release that built them."""
    with bare_machines() as boot_bare, tempfile.TemporaryDirectory() as folder:
        packages = ready_packages() or pathlib.Path(folder, "packages")
        if not packages.is_dir():
            run("deploy/package/make", all_programs(), packages)

        def boot(name, debian_packages=""):
            machine = boot_bare(name, debian_release(packages), debian_packages)
            machine.upload(f"{packages}/.", "/root/")
            return machine

        yield boot
