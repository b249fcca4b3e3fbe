"""The author's side of channels: connecting one, selling and giving it, and what happens when the bot loses it."""
import contextlib
import re

import pytest

from support import channels as tg
from support.box_office import add_person, add_show, buy, pay
from support.goods import add_product
from support.private_channel import sell_channel
from support.rejected_requests import expect_rejection
from support.world import COURSE, eventually

OTHER_COURSE = 3700


def add_author(school, *courses):
    """A signed-in author of the courses, with a `phone`."""
    author = add_person(school, locale="en")
    for course in courses:
        school.world.gateway("PUT", f"/v1/users/{author.id}/roles", {"role": "author", "course_id": course})
    author.phone = tg.link_telegram(school, {"id": author.id})
    return author


def wait_for_channel(world, chat, condition="true"):
    """The channel's id, once its row meets the condition."""
    return eventually(
        120,
        f"the channel has {condition}",
        lambda: world.sql(f"select channel_id::text from telegram.channels where chat_id = %s and {condition}", chat),
    )[0][0]


def access_reasons(world, channel, person):
    return {
        reason
        for reason, in world.sql(
            "select access_reason from telegram.channel_rights() where channel_id = %s and user_id = %s",
            channel,
            person,
        )
    }


@contextlib.contextmanager
def rolled_back(world):
    """What the block changes by SQL is rolled back, and no daemon sees it."""
    world.sql("begin")
    try:
        yield
    finally:
        world.sql("rollback")


@pytest.fixture(scope="module")
def rival(school):
    """The author of another course."""
    world = school.world
    world.sql(
        "insert into catalog.courses (course_id, title, source, state, stepik_client_id, stepik_client_secret_ciphertext)"
        " values (%s, 'Drawing', 'admin', 'paused', 'x', 'x')",
        OTHER_COURSE,
    )
    yield add_author(school, OTHER_COURSE)
    world.sql("delete from telegram.channels where course_id = %s", OTHER_COURSE)


@pytest.fixture(scope="module")
def author(school):
    # A course has a limited number of channels, which those of other tests may have reached.
    school.world.sql("update telegram.channels set course_id = null where course_id = %s", COURSE)
    author = add_author(school, COURSE)
    yield author
    school.world.sql("delete from telegram.channels where added_by = %s", author.phone.id)


@pytest.fixture
def chat(school, author):
    """Telegram's id of a channel that the author has connected."""
    chat = tg.add_channel(school, author.phone, title="Club")
    wait_for_channel(school.world, chat, f"course_id = {COURSE}")
    return chat


@pytest.fixture
def channel(school, chat):
    return wait_for_channel(school.world, chat)


def test_adding_the_bot_connects_the_channel(school, author, rival):
    world = school.world
    eventually(
        120,
        "the page has the link that adds the bot",
        lambda: "t.me/sandbox_bot?startchannel&amp;admin=post_messages" in author.get("/admin/channels"),
    )
    chat = tg.add_channel(school, author.phone, title="Club <b>", permissions=("post_messages",))
    message = author.phone.wait_for_message(
        "“Club <b>” is connected to the course", "missing some permissions", limit=120
    )
    channel = wait_for_channel(world, chat)
    path = f"/admin/channels/{channel}"
    assert author.phone.buttons(message)[0][2].endswith(path)
    page = author.get(path)
    assert "Add subscribers" in page and "Post messages" not in page and "new-product?item" not in page
    assert channel not in rival.get("/admin/channels") and " 404 " in expect_rejection(lambda: rival.get(path))

    tg.set_rights(school, chat)
    tg.post_as_owner(school, chat, "/start")
    tg.change_chat(school, chat, title="Club")
    wait_for_channel(world, chat, "title = 'Club' and can_invite and can_restrict")
    assert "missing permissions" not in author.get(path) and tg.posts_in(school, chat) == []


def test_public_channel_cannot_be_sold(school, author):
    chat = tg.add_channel(school, author.phone, username="open_club")
    path = f"/admin/channels/{wait_for_channel(school.world, chat)}"
    page = author.get(path)
    assert "be sold or granted" in page and "new-product?item" not in page and f'action="{path}/check"' in page
    csrf = re.search(r'name="csrf" value="([^"]+)"', page)[1]
    assert "be sold or granted" in expect_rejection(
        lambda: author.get(path, {"csrf": csrf, "intent": "give", "is_included_with_course": "on"})
    )
    tg.change_chat(school, chat, username="")
    # The check skips a channel whose update the bot is storing at that moment.
    eventually(
        120,
        "the check finds the channel private",
        lambda: "new-product?item" in author.get(f"{path}/check", {"csrf": csrf}),
    )


def test_bot_is_silent_in_a_group_and_follows_its_upgrade(school, author):
    world = school.world
    talker = tg.new_telegram_user(school)
    chat = tg.add_channel(school, author.phone, kind="group", people=[talker])
    channel = wait_for_channel(world, chat)
    world.control("POST", "/telegram/send", {"user": talker.id, "chat": chat, "text": "hello, all"})
    moved = tg.upgrade_to_supergroup(school, chat)
    assert wait_for_channel(world, moved, f"channel_id = '{channel}' and can_invite and course_id = {COURSE}")
    assert world.sql("select from telegram.messages where chat_id in (%s, %s)", chat, moved) == []
    assert world.sql("select from telegram.telegram_users where telegram_id = %s", talker.id) == []


def test_author_of_two_courses_chooses_one(school, author, rival):
    both = add_author(school, COURSE, OTHER_COURSE)
    chat = tg.add_channel(school, both.phone, title="Second")
    both.phone.wait_for_message("“Second”. Select its course", limit=120)
    path = f"/admin/channels/{wait_for_channel(school.world, chat, 'course_id is null')}"
    assert all(" 404 " in expect_rejection(lambda: other.get(path)) for other in (author, rival))
    assert " 404 " in expect_rejection(lambda: both.send(path, path, course_id="99"))
    both.send(path, path, course_id=str(OTHER_COURSE))
    assert "Second" in rival.get(path)


def test_channels_of_strangers_are_bounded_and_a_second_bot_waits(school, author, chat):
    world = school.world
    stranger = tg.new_telegram_user(school)
    wait_for_channel(world, tg.add_channel(school, stranger, title="Spam"))
    assert world.sql("select from telegram.messages where chat_id = %s", stranger.id) == []
    assert "Spam" not in author.get("/admin/channels") and "Spam" not in str(world.gateway("GET", "/v1/channels"))

    def record_membership(bot, permissions):
        return world.sql(
            "select telegram.record_bot_membership(%s, %s, true, 'Club', '', %s, %s, '{}', '{main,video}')",
            bot,
            chat,
            permissions,
            author.phone.id,
        )[0][0]

    with rolled_back(world):
        world.sql(
            "select telegram.record_bot_membership('main', -n, true, '', '', '{}', 7, '{}', '{}') from generate_series(1, 25) n"
        )
        assert world.sql("select count(*) from telegram.channels where added_by = 7") == [(20,)]
        world.sql(
            "insert into telegram.channels (bot, chat_id, kind, title, added_by) select 'main', -n, 'group', '', n from generate_series(100, 1200) n"
        )
        world.sql("select telegram.record_bot_membership('main', -99, true, '', '', '{}', 8, '{}', '{}')")
        assert (
            world.sql(
                "select count(*) from telegram.channels where course_id is null and chat_id > -2000 or added_by = %s",
                stranger.id,
            )[0][0]
            <= 1000
        )
        assert [
            record_membership("video", ["post"]),
            record_membership("video", None),
            record_membership("main", None),
            record_membership("video", ["post"]),
        ] == [
            "other_bot",
            None,
            None,
            "back",
        ]
        assert world.sql("select bot, course_id from telegram.channels where chat_id = %s", chat) == [("video", COURSE)]


def test_channel_comes_with_the_course(school, author, channel):
    world = school.world
    student = school.enrol()
    world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
    assert access_reasons(world, channel, student["id"]) == set() and access_reasons(world, channel, author.id) == {
        "staff"
    }
    author.send(f"/admin/channels/{channel}", f"/admin/channels/{channel}", is_included_with_course="on")
    eventually(120, "the student has the channel", lambda: access_reasons(world, channel, student["id"]) == {"course"})
    quoted_id = f"'{student['id']}'"
    insert_decision = "insert into access.lesson_decisions (user_id, course_id, lesson_id, open, reason, detail) values"
    require_purchase_in = "update billing.seller_courses set purchase_required_since = now() + interval"
    for change, keeps in (
        (f"update learning.enrollments set left_at = now() where stepik_user_id = {student['user']}", True),
        (f"insert into accounts.student_expiries values ({quoted_id}, {COURSE}, now())", False),
        (f"update catalog.courses set access_until = now() where course_id = {COURSE}", False),
        (f"{insert_decision} ({quoted_id}, {COURSE}, 1, false, 'locked_manually', '{{}}')", False),
        (
            f"{insert_decision} ({quoted_id}, {COURSE}, 1, false, 'locked_manually', '{{}}'), ({quoted_id}, {COURSE}, 2, true, 'passed', '{{}}')",
            True,
        ),
        (f"{require_purchase_in} '-20 years'", False),
        (f"{require_purchase_in} '1 day'", True),
        (
            f"{require_purchase_in} '-20 years'; insert into guests.guests (guest_id, course_id, email, user_id)"
            f" values (gen_random_uuid(), {COURSE}, 'guest@example.org', {quoted_id})",
            True,
        ),
    ):
        with rolled_back(world):
            world.sql(change)
            assert bool(access_reasons(world, channel, student["id"])) == keeps, change
    assert not world.gateway("PATCH", f"/v1/channels/{channel}", {"is_included_with_course": False})[
        "is_included_with_course"
    ]
    assert access_reasons(world, channel, student["id"]) == set()


def test_single_lesson_gives_no_channel(school, channel):
    world, person = school.world, add_person(school)
    world.gateway("PATCH", f"/v1/channels/{channel}", {"is_included_with_course": True})
    for part, reasons in (({"lesson_id": school.lessons[0]}, set()), ({}, {"course"})):
        world.gateway("POST", "/v1/orders", {"product_id": add_product(world, **part), "email": person.email})
        assert access_reasons(world, channel, person.id) == reasons


def test_channel_comes_with_a_ticket(school, author, rival, channel):
    world = school.world
    show = add_show(school, ticket_types=(("Entry", "0", None),), is_online=True, venue="")
    path = f"/admin/channels/{channel}"
    _, foreign = tg.connect_channel(school, rival.phone, OTHER_COURSE)
    assert world.gateway("PATCH", f"/v1/channels/{foreign}", {"show_ids": [show["show_id"]]}, expect=(400,))
    author.send(path, path, **{f"show-{show['show_id']}": "on"})
    returner, keeper = add_person(school, locale="en"), add_person(school, locale="en")
    assert "on Telegram: Club" in keeper.get(show["path"]) and "Join on Telegram" not in keeper.get(show["path"])
    with rolled_back(world):
        world.sql("select telegram.set_channel_rights(%s, null, false)", channel)
        assert (
            world.sql("select from telegram.v_show_channels where show_id = %s", show["show_id"]) == []
        ), "a show still offers a channel that the bot has lost"
    (ticket,) = buy(school, returner, show)
    buy(school, keeper, show)
    assert all("Join on Telegram" in keeper.get(page) for page in (show["path"], "/tickets"))
    assert access_reasons(world, channel, returner.id) == {"show"}
    returner.send(f"/tickets/{ticket}/return", f"/tickets/{ticket}/return")
    eventually(120, "the returned ticket gives no channel", lambda: not access_reasons(world, channel, returner.id))
    assert access_reasons(world, channel, keeper.id) == {"show"}
    assert world.gateway("GET", f"/v1/channels/{channel}")["buyers"] == 1
    assert world.gateway("DELETE", f"/v1/channels/{channel}", expect=(400,))["field"] == "channel_id"
    world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": True})
    assert access_reasons(world, channel, keeper.id) == set()


def sell_and_buy(school, channel):
    """Puts the channel on sale, and a new person buys it. Returns the product's page and the buyer."""
    world = school.world
    shop = "/shop/" + sell_channel(school, channel, "Club")
    buyer = add_person(school, locale="en")
    buyer.send(shop, f"{shop}/order", payment_method="yookassa RUB 30000")
    order = world.sql("select order_id::text from billing.orders where user_id = %s", buyer.id)[0][0]
    pay(school, order)
    assert ">Join channel</button>" in buyer.get(f"/purchases/{order}")
    assert world.sql(
        "select access_reason, until::date - now()::date between 27 and 32 from telegram.channel_rights()"
        " where channel_id = %s and user_id = %s",
        channel,
        buyer.id,
    ) == [("product", True)]
    assert world.gateway("DELETE", f"/v1/channels/{channel}", expect=(400,))
    return shop, buyer


def test_sales_stop_when_the_bot_is_removed_or_the_owner_changes(school, author, rival, chat, channel):
    world = school.world
    for is_included_with_course in ("on", None):  # for the audit log
        author.send(
            f"/admin/channels/{channel}", f"/admin/channels/{channel}", is_included_with_course=is_included_with_course
        )
    shop, buyer = sell_and_buy(school, channel)
    path, newcomer = f"/admin/channels/{channel}", add_person(school, locale="en")

    def is_channel_on_sale():
        is_on_sale = shop in newcomer.get(f"/shop?course={COURSE}")
        assert is_on_sale != ("add or remove members in 1 Telegram channel" in author.get("/admin/problems"))
        return is_on_sale

    assert is_channel_on_sale()
    tg.set_status(school, chat, rival.phone, "administrator", permissions=(*tg.ALL_RIGHTS, "promote_members"))
    tg.remove_bot(school, chat)
    wait_for_channel(world, chat, "admin_since is null")
    assert (
        not is_channel_on_sale()
        and "no longer an administrator" in author.get(path)
        and access_reasons(world, channel, buyer.id) == {"product"}
    )

    tg.set_rights(school, chat, by=rival.phone)
    wait_for_channel(world, chat, "unapproved_admin_rights is not null")
    assert not is_channel_on_sale() and "may have a new owner" in author.get(path) and "Buyers" not in rival.get(path)
    assert "has buyers in another course" in expect_rejection(lambda: rival.send(path, path))
    tg.remove_bot(school, chat)
    tg.set_rights(school, chat)
    author.phone.wait_for_message("administrator of “Club” again", limit=120)
    assert is_channel_on_sale()

    order = world.sql("select order_id::text from billing.orders where user_id = %s", buyer.id)[0][0]
    world.gateway("POST", f"/v1/orders/{order}/refund", {"amount": "300", "reason": "the channel has a new owner"})
    assert access_reasons(world, channel, buyer.id) == set()
    tg.remove_bot(school, chat)
    tg.set_rights(school, chat, by=rival.phone)
    wait_for_channel(world, chat, "unapproved_admin_rights is not null")
    assert "new-product?item" in rival.send(path, path)
    assert wait_for_channel(world, chat, f"course_id = {OTHER_COURSE}") != channel and " 404 " in expect_rejection(
        lambda: author.get(path)
    )
    assert " 404 " in expect_rejection(lambda: newcomer.get(shop)), "the former course sells the new owner's channel"
    eventually(
        120,
        "the audit log has the channel's three actions",
        lambda: {
            action for action, in world.sql("select action from accounts.audit_log where target like %s", f"%{channel}")
        }
        == {"channel.connect", "channel.change_access", "channel.disconnect"},
    )
