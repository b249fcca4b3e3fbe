"""Whatever stops videos, notifications or backups, or soon will, fails /healthz?deep=1 within five minutes. The faults
are real, and so is the time. web-gateway's failing_parts_test.cpp has the rules."""
import contextlib
import email
import email.policy
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import time

import pytest
from aiosmtpd.controller import Controller

from support import slices
from support.world import PRODUCTION_LIMITS, World, call, eval_on_broker, eventually, free_port, wait

pytestmark = [pytest.mark.long("outside-check"), pytest.mark.modules()]

LIMIT_SECONDS = 5 * 60
NO_RESPONSE = ["no response"]
WITHOUT_BOT = {"TELEGRAM_BOT_TOKEN": ""}


def start_school(world, **bot_settings):
    world.start("sandbox")
    world.start("web-gateway")
    for daemon in {*slices.CORE, *world.modules} - {"web-gateway"}:
        settings = bot_settings if daemon == "telegram-bot" else PRODUCTION_LIMITS.get(daemon.replace("-", "_"), {})
        world.start(daemon, **settings)
    world.connect_course()
    await_failing(world, [])


def failing_parts(world):
    try:
        status, response = call(world.gateway_url, "GET", "/healthz?deep=1", timeout=20)
    except OSError:
        return NO_RESPONSE
    return [] if status == 200 else response["failing"]


def await_failing(world, parts):
    began = time.monotonic()
    seen = []

    def is_as_expected():
        seen.append(failing_parts(world))
        return seen[-1] == parts

    try:
        eventually(LIMIT_SECONDS, f"the check names {parts}", is_as_expected, every=2)
    finally:
        print(f"{world.name}: {seen[-1]} after {time.monotonic() - began:.0f} s")


def doctor_findings(world):
    return [finding["message"] for finding in json.loads(world.ctl("doctor", "--json", check=False).stdout)["findings"]]


@contextlib.contextmanager
def hanging(process):
    process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        process.send_signal(signal.SIGCONT)


def check_hung_and_stopped(world, daemon):
    expected = NO_RESPONSE if daemon == "web-gateway" else [daemon]
    with hanging(world.processes[daemon]):
        await_failing(world, expected)
    await_failing(world, [])
    world.stop(daemon)
    await_failing(world, expected)


@pytest.mark.parametrize("daemon", slices.CORE)
def test_a_core_daemon_hangs_and_stops(world, daemon):
    start_school(world)
    check_hung_and_stopped(world, daemon)


def test_the_sender_hangs_and_stops_in_a_school_without_a_bot(world):
    start_school(world, **WITHOUT_BOT)
    check_hung_and_stopped(world, "telegram-bot")


@pytest.mark.modules("guest-list")
def test_a_module_hangs_and_stops(world):
    start_school(world)
    check_hung_and_stopped(world, "guest-list")


@pytest.mark.parametrize("fault", ["SIGSTOP", "SIGKILL"])
def test_keep_queues_hangs_or_stops(world, fault):
    start_school(world)
    world.keeper.send_signal(signal.Signals[fault])
    await_failing(world, ["keep-queues"])
    assert "keep-queues is not running" in doctor_findings(world)
    world.keep_queues(world.amqp_url)
    await_failing(world, [])


def test_a_healthy_school_never_fails(world):
    start_school(world)
    deadline = time.monotonic() + LIMIT_SECONDS

    def has_stayed_well():
        assert failing_parts(world) == []
        return time.monotonic() > deadline

    eventually(2 * LIMIT_SECONDS, "five minutes have passed", has_stayed_well, every=2)


def test_the_bots_token_is_revoked(world):
    start_school(world)
    world.control("POST", "/faults", {"target": "telegram", "kind": "status_401", "share": 1})
    await_failing(world, ["telegram-bot"])
    world.control("DELETE", "/faults")
    await_failing(world, [])


def test_the_mail_server_is_dead_when_an_alert_is_due(world):
    start_school(world, **WITHOUT_BOT, SMTP_URL="smtp://127.0.0.1:1", MAIL_FROM="site@example.org")
    add_admin(world)
    world.sql("insert into accounts.backups values ('backup', now(), null, 'failed')")
    await_failing(world, ["backup", "mail"])


def test_the_database_is_read_only(world):
    start_school(world)
    with world.connect_to_server("postgres") as server, server.cursor() as cursor:
        cursor.execute(f'alter database "{world.database}" set default_transaction_read_only = on')
        cursor.execute("select pg_terminate_backend(pid) from pg_stat_activity where datname = %s", [world.database])
    wait(120)  # The lost connections fail the check at once, but only for a moment.
    assert "database" in failing_parts(world)


@pytest.mark.parametrize(
    "setter, alarming, usual",
    [
        ("rabbit_disk_monitor:set_disk_free_limit", "1000000000000000", "50000000"),
        ("vm_memory_monitor:set_vm_memory_high_watermark", "0.000001", "0.4"),
    ],
    ids=["disk", "memory"],
)
def test_the_broker_has_an_alarm(world, setter, alarming, usual):
    start_school(world)
    eval_on_broker(f"{setter}({alarming}).")
    try:
        await_failing(world, ["broker"])
    finally:
        eval_on_broker(f"{setter}({usual}).")
    await_failing(world, [])


class Subjects(list):
    async def handle_DATA(self, _server, _session, envelope):
        self.append(email.message_from_bytes(envelope.content, policy=email.policy.default)["Subject"])
        return "250 OK"


def add_admin(world):
    user = world.gateway("POST", "/v1/users", {"email": "admin@example.org", "locale": "en"})["id"]
    world.gateway("PUT", f"/v1/users/{user}/roles", {"role": "admin"})


@pytest.fixture
def small_disk():
    if os.geteuid() != 0:
        pytest.skip("mounting a file system needs root")
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=200m,mode=700", "tmpfs", folder], check=True, timeout=60)
        shutil.chown(folder, "postgres")
        yield pathlib.Path(folder)
        subprocess.run(["umount", "--lazy", folder], check=True, timeout=60)


@pytest.fixture
def world_on_small_disk(small_disk, monkeypatch, request):
    """Its tables lie on that disk, which its daemons see at /var/lib/postgresql."""
    world = World(request.node.name)
    start_program = world.start_program
    with_disk = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /var/lib/postgresql && exec "$@"', small_disk]
    monkeypatch.setattr(world, "start_program", lambda name, words, env: start_program(name, with_disk + words, env))
    with world.connect_to_server("postgres") as server, server.cursor() as cursor, contextlib.ExitStack() as cleanup:
        cursor.execute(f'create tablespace "{world.database}" location %s', [str(small_disk)])
        cleanup.callback(cursor.execute, f'drop tablespace "{world.database}"')
        cleanup.enter_context(world)
        cursor.execute(f'alter database "{world.database}" set tablespace "{world.database}"')
        cleanup.callback((small_disk / "filler").unlink, missing_ok=True)
        yield world


def fill(disk, free_bytes):
    with open(disk / "filler", "ab", buffering=0) as filler, contextlib.suppress(OSError):  # PostgreSQL writes too
        while shutil.disk_usage(disk).free > free_bytes:
            filler.write(bytes(1 << 20))


def test_a_filling_disk_fails_the_check_and_the_admin_gets_an_email(world_on_small_disk, small_disk, request):
    world, subjects = world_on_small_disk, Subjects()
    mail = Controller(subjects, hostname="127.0.0.1", port=free_port(), ready_timeout=30)
    mail.start()
    request.addfinalizer(mail.stop)
    start_school(world, **WITHOUT_BOT, SMTP_URL=f"smtp://127.0.0.1:{mail.port}", MAIL_FROM="site@example.org")
    add_admin(world)
    fill(small_disk, free_bytes=15_000_000)
    await_failing(world, ["disk"])
    eventually(
        LIMIT_SECONDS, "the email arrives", lambda: any("disk is almost full" in subject for subject in subjects)
    )
    assert len([finding for finding in doctor_findings(world) if "disk" in finding]) == 1
    (small_disk / "filler").unlink()
    await_failing(world, [])


def test_a_disk_is_suddenly_full(world_on_small_disk, small_disk):
    world = world_on_small_disk
    start_school(world)
    fill(small_disk, free_bytes=0)
    parts = eventually(LIMIT_SECONDS, "the check fails", lambda: {"disk", "database"} & {*failing_parts(world)}, 2)
    print(f"{world.name}: {parts}")
    (small_disk / "filler").unlink()
    await_failing(world, [])
