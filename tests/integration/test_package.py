"""The Debian package on a bare machine. test_upgrade_guide.py upgrades it."""
import time

import pytest

from support.debian_machines import debian_machines
from support.world import ROOT

pytestmark = [pytest.mark.long("packages"), pytest.mark.optimised, pytest.mark.timeout(20 * 60)]


def assert_daemons_are_isolated(machine):
    """A spy with one daemon's user reads /proc while all daemons restart, and must catch no secret of the others."""
    machine.install("--no-install-recommends python3")
    machine.wait_ready()
    print(machine.run("python3 -", input=(ROOT / "tests/support/daemon_users.py").read_text()))


def assert_modules_are_switched(machine):
    """Begins with no module, and ends with all."""
    state = "systemctl show -P ActiveState coursegate@billing"
    assert machine.run(state) == "inactive"
    for command, expected in ("enable billing", "active"), ("disable billing", "inactive"), ("enable all", "active"):
        machine.run(f"coursegate-ctl modules {command}")
        machine.wait_ready()
        assert machine.run(state) == expected
        has_billing_responded = "No seller exists yet" in machine.attempt("coursegate-ctl orders").stderr
        assert has_billing_responded == (expected == "active")
        assert ("coursegate_billing" in machine.run("rabbitmqctl -q list_users")) == (expected == "active")


def install_until_first_page(machine):
    machine.install()
    machine.start_sandbox()
    assert "login/link?token=" in machine.set_up(modules="")
    machine.wait_for("curl -fsS -o /dev/null http://127.0.0.1:8080/login")


@pytest.mark.speed
def test_installation_takes_less_than_five_minutes():
    with debian_machines() as boot:
        machine = boot("learn")
        started_at = time.monotonic()
        install_until_first_page(machine)
        seconds = time.monotonic() - started_at
        print(f"the first page came after {seconds:.0f} s")
        assert seconds < 300


def test_installation_works_and_survives_a_reboot():
    with debian_machines() as boot:
        machine = boot("learn")
        install_until_first_page(machine)
        machine.wait_ready()
        machine.assert_videos_open()

        assert_modules_are_switched(machine)

        key = machine.setting("SECRET_KEY")
        machine.run("coursegate-ctl setup --yes")
        assert machine.setting("SECRET_KEY") == key
        assert_daemons_are_isolated(machine)

        machine.reboot()
        machine.wait_ready(90)
