"""The commands of "Adding a stepik-sync" in scaling.md add an instance that takes over and stays."""
import pytest

from support.compose_servers import compose_server
from support.debian_machines import debian_machines
from support.documented_commands import commands_after

pytestmark = [pytest.mark.optimised, pytest.mark.timeout(60 * 60)]

BOTH_WORK = "instances of stepik-sync: 2 connected, 2 configured"
SECOND_PID = "systemctl show -p MainPID --value coursegate@stepik-sync-2"


def assert_too_many_are_refused(server, command):
    refused = server.attempt(command.replace(" 2", " 32"))
    assert refused.returncode != 0 and "connections are needed" in refused.stderr, refused


@pytest.mark.long("packages")
def test_package():
    command = commands_after("scaling.md", "**With the package**, as root")
    with debian_machines() as boot:
        machine = boot("scaling")
        machine.install("--no-install-recommends /root/coursegate_*.deb postgresql rabbitmq-server")
        machine.start_sandbox()
        machine.set_up(modules="")
        assert "ok      broker" in machine.attempt("coursegate-ctl doctor").stdout
        for port in 4369, 5672, 25672:  # curl's status 7 is a refused connection
            assert machine.attempt(f"curl -m 5 http://{machine.address()}:{port}").returncode == 7
        machine.run(command)
        assert_too_many_are_refused(machine, command)
        assert machine.setting("ADMIN_PORT_STEPIK_SYNC_2") in machine.run("cat /etc/coursegate/targets.json")
        assert machine.run(f"stat -c %U /proc/$({SECOND_PID})") == "coursegate-stepik-sync"
        machine.run("systemctl stop coursegate@stepik-sync")
        machine.assert_videos_open()

        for restart in ("upgrade", "rotate-logins", "rotate-keys"):
            before = machine.run(SECOND_PID)
            machine.run(f"coursegate-ctl {restart}")
            assert machine.run(SECOND_PID) not in (before, "0")
        machine.run("systemctl stop coursegate@stepik-sync-2")
        assert "Fix: systemctl restart coursegate@stepik-sync-2" in machine.attempt("coursegate-ctl doctor").stdout
        machine.reboot()
        machine.wait_for(f"coursegate-ctl status | grep '{BOTH_WORK}'", 180)

        machine.run(command.replace(" 2", " 1"))
        assert machine.run(SECOND_PID) == "0"
        machine.run("systemctl restart coursegate.target")
        assert machine.run(SECOND_PID) == "0"
        assert "boomstream-grant-2 is ready" in machine.run(command.replace("stepik-sync", "boomstream-grant"))


@pytest.mark.long("compose-operations")
def test_compose(tmp_path):
    command = commands_after("scaling.md", "**With Compose**, in")
    with compose_server(tmp_path / "home") as server:
        first = server.run("docker compose ps -q stepik-sync")
        server.run(command)
        assert_too_many_are_refused(server, command)
        server.run(f"docker kill {first}")
        server.assert_videos_open()

        server.run("./write-env && docker compose up --wait")  # as in an upgrade
        assert BOTH_WORK in server.attempt("docker compose run --rm ctl status").stdout
        server.run(command.replace(" 2", " 1"))
        assert len(server.run("docker compose ps -aq stepik-sync").split()) == 1
