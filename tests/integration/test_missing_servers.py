"""A daemon that starts too early waits and says why. Later, one public address tells when the main job has stopped."""
import signal
import urllib.parse

import pytest

from support import slices
from support.world import call, eventually, free_port

pytestmark = pytest.mark.modules()


class Link:
    """A TCP proxy between the daemons and a server. It refuses connections until open()."""

    def __init__(self, world, url):
        self.world, self.port = world, free_port()
        self.server = urllib.parse.urlsplit(url).netloc.rpartition("@")[2]

    def url(self, direct):
        return direct.replace(self.server, f"127.0.0.1:{self.port}")

    def open(self):
        listen = f"TCP-LISTEN:{self.port},bind=127.0.0.1,fork,reuseaddr,nodelay"
        self.world.start_program(self.server, ["socat", listen, f"TCP:{self.server},nodelay"], None)

    def close(self):
        self.world.stop(self.server, signal.SIGKILL)


def assert_waits(world, instance, reason):
    eventually(60, f"{instance} logs that it is {reason}", lambda: reason in world.log(instance))
    status, text = call(f"http://127.0.0.1:{world.admin_ports[instance]}", "GET", "/ready")
    assert status == 503 and reason in text


def assert_failing(world, *parts):
    expected = (503, {"status": "failing", "failing": [*parts]}) if parts else (200, {"status": "ok"})
    eventually(60, f"the check gives {expected}", lambda: call(world.gateway_url, "GET", "/healthz?deep=1") == expected)
    assert call(world.gateway_url, "HEAD", "/healthz?deep=1")[0] == expected[0]
    assert call(world.gateway_url, "GET", "/healthz")[0] == 200


def start_before_the_servers(world, database, broker):
    world.start("sandbox")
    world.sql("comment on schema accounts is '0.9.0 '")
    for daemon in slices.CORE:
        urls = {"DATABASE_URL": database.url(world.database_url(daemon)), "AMQP_URL": broker.url(world.amqp_url)}
        world.start(daemon, ready=False, **urls)
    for reason, remedy in (
        ("waiting for postgresql", database.open),
        ("waiting for migration: the database is not migrated to version", lambda: world.ctl("migrate")),
        ("waiting for rabbitmq", broker.open),
    ):
        for daemon in slices.CORE:
            assert_waits(world, daemon, reason)
        remedy()
    for daemon in slices.CORE:
        world.wait_ready(daemon)


def test_daemons_wait_at_the_start_and_the_outside_check_names_what_stops(world):
    database, broker = Link(world, world.owner_url), Link(world, world.amqp_url)
    start_before_the_servers(world, database, broker)
    world.start("stepik-sync", "early", ready=False, MODULES="billing")
    assert_waits(world, "early", "waiting for migration: MODULES lists billing, but the database has no module")
    assert world.stop("early") == 0

    assert_failing(world)
    world.ctl("boomstream", "pause", "--reason", "maintenance")
    assert_failing(world, "boomstream-grant")
    world.ctl("boomstream", "resume", "--reason", "maintenance")
    assert_failing(world)

    world.processes["telegram-bot"].send_signal(signal.SIGSTOP)
    world.sql("update telegram.leases set held_until = now() where holder = 'telegram-bot'")  # spares the wait
    assert_failing(world, "telegram-bot")
    world.sql("update telegram.leases set held_until = 'infinity' where holder = 'telegram-bot'")
    world.processes["telegram-bot"].send_signal(signal.SIGCONT)

    # This one holds a database connection, like a daemon that hangs or keeps crashing.
    world.start("boomstream-grant", "stuck", ready=False, AMQP_URL=Link(world, world.amqp_url).url(world.amqp_url))
    assert_waits(world, "stuck", "waiting for rabbitmq")
    world.processes["boomstream-grant"].send_signal(signal.SIGSTOP)
    world.sql(
        "insert into access.media (course_id, boom_media, next_count_at) values (5, 'm', now() - interval '6 min')"
    )
    assert_failing(world, "boomstream-grant")
    world.processes["boomstream-grant"].send_signal(signal.SIGCONT)

    world.stop("stepik-sync")
    assert_failing(world, "stepik-sync")
    broker.close()
    assert_failing(world, "broker", "stepik-sync")
    database.close()
    assert_failing(world, "broker", "database")
    database.open()
    broker.open()
    world.assert_no_crashes()
