"""An operator rotates logins and keys, backs up to S3, and restores to a point in time. Then the machine is lost,
and another one takes over with nothing but the package and a copy of one file. Videos unlock after each step."""
import re

import pytest

from support.debian_machines import debian_machines
from support.external_commands import run
from support.s3_server import s3_server

pytestmark = [pytest.mark.long("packages"), pytest.mark.optimised, pytest.mark.timeout(30 * 60)]

BACKUP_CONFIG = "/etc/pgbackrest/coursegate.conf"


@pytest.fixture
def s3(tmp_path):
    with s3_server(tmp_path) as server:
        yield server


def new_machine(boot, name, s3):
    machine = boot(name, "postgresql rabbitmq-server pgbackrest")
    # The image's own cluster would give both machines the same system identifier.
    machine.run("v=$(ls /etc/postgresql) && pg_dropcluster --stop $v main && pg_createcluster --start $v main")
    machine.install()
    machine.start_sandbox()
    machine.run(f"echo '{s3.address} s3.test' >>/etc/hosts")
    machine.upload(s3.certificate, "/etc/ssl/certs/s3.pem")
    return machine


def list_users(machine):
    return set(re.findall(r"(anna|boris|clara)@", machine.run("coursegate-ctl users example.org --limit 500")))


def rotate_logins(machine):
    login = machine.setting("AMQP_URL_STEPIK_SYNC")
    machine.run("coursegate-ctl rotate-logins")
    assert machine.setting("AMQP_URL_STEPIK_SYNC") != login
    machine.wait_ready()
    machine.assert_videos_open()


def back_up(machine, s3):
    machine.run(
        "coursegate-ctl backup setup /coursegate repo1-type=s3 repo1-s3-bucket=backups repo1-s3-endpoint=s3.test"
        f" repo1-storage-port={s3.port} repo1-s3-region=eu-1 repo1-s3-uri-style=path repo1-s3-key=S3RVER"
        " repo1-s3-key-secret=S3RVER repo1-storage-ca-file=/etc/ssl/certs/s3.pem"
    )
    assert "coursegate-backup.service" in machine.run("systemctl list-timers coursegate-backup.timer")
    machine.run("coursegate-ctl users add anna@example.org")
    machine.run("systemctl start coursegate-backup.service")  # as the timer does
    assert "test restore succeeded" in machine.run("journalctl -u coursegate-backup -o cat")


def restore_across_a_key_rotation(machine):
    moment = machine.run("date '+%F %T.%N'")
    machine.run("coursegate-ctl users add boris@example.org")
    key = machine.setting("SECRET_KEY")
    machine.run("coursegate-ctl rotate-keys")
    machine.run("coursegate-ctl modules disable webhook-sender")
    machine.wait_ready()
    assert " new users 1," in machine.run(f"coursegate-ctl restore --to '{moment}'")
    assert list_users(machine) == {"anna", "boris"}
    machine.run(f"coursegate-ctl restore --to '{moment}' --yes")
    machine.wait_ready()
    assert list_users(machine) == {"anna"}
    assert "webhook-sender" in machine.setting("MODULES")
    machine.assert_videos_open()  # the course's credentials are encrypted with the old key
    assert machine.setting("SECRET_KEY").endswith(f",{key}")


def test_installation_survives_rotations_a_restore_and_the_loss_of_its_machine(s3, tmp_path):
    with debian_machines() as boot:
        first = new_machine(boot, "first", s3)
        first.set_up()
        first.wait_ready()
        rotate_logins(first)
        back_up(first, s3)
        restore_across_a_key_rotation(first)

        first.run("coursegate-ctl users add clara@example.org")
        first.run("coursegate-ctl backup")
        run("docker", "cp", f"{first.container}:{BACKUP_CONFIG}", tmp_path / "copy.conf")
        run("docker", "kill", first.container)
        second = new_machine(boot, "second", s3)
        second.upload(tmp_path / "copy.conf", BACKUP_CONFIG)
        second.run("coursegate-ctl restore --yes")
        second.wait_ready()
        assert list_users(second) == {"anna", "clara"}
        second.assert_videos_open()
