"""One running school for the tests of limited seats, shows, tickets and check-in."""
import collections
import email
import email.policy

import pytest
from aiosmtpd.controller import Controller

from support.box_office import seller
from support.school import School
from support.world import World, free_port


@pytest.fixture(scope="package")
def school():
    with World("e2e_shows") as world:
        school = School(world, daemons=("box-office", "billing", "telegram-bot", "guest-list"))
        seller(school)  # opens the shop
        yield school
        world.assert_no_crashes()


class Mailbox(collections.defaultdict):
    async def handle_DATA(self, _server, _session, envelope):
        self[envelope.rcpt_tos[0]].append(email.message_from_bytes(envelope.content, policy=email.policy.strict))
        return "250 OK"


@pytest.fixture
def mailbox(school):
    world, (bot, settings) = school.world, school.world.started["telegram-bot"]
    server = Controller(Mailbox(list), hostname="127.0.0.1", port=free_port(), ready_timeout=30)
    server.start()
    world.sql(
        "insert into catalog.school (name) values ('Школа <Анны>') on conflict (is_singleton) do update set name = excluded.name"
    )
    world.stop(bot)
    world.start(bot, **settings, SMTP_URL=f"smtp://127.0.0.1:{server.port}", MAIL_FROM="school@example.org")
    yield server.handler
    world.sql("update catalog.school set name = ''")
    world.stop(bot)
    world.start(bot, **settings)
    server.stop()


@pytest.fixture(autouse=True)
def clean_up(school):
    yield
    school.world.control("DELETE", "/faults")  # the sandbox also lists used-up faults, which the next test would count
