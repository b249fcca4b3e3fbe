"""Private channel membership: who is admitted, who is removed, and what the author sees."""
import re
import types

import pytest

from support import channels as tg
from support.box_office import add_person, add_show, buy, pay, seller
from support.private_channel import PrivateChannel
from support.rejected_requests import expect_rejection
from support.world import COURSE, eventually


class FastClub(PrivateChannel):
    """A private channel whose sweeps and retries run at once, so that a test need not wait for the bot's timers."""

    def __init__(self, school, **options):
        self.bystander = tg.new_telegram_user(school)
        super().__init__(school, **options)

    def sweep(self):
        """Sweeps now, ends the backoff of failed calls, and wakes the bot by banning or unbanning a bystander."""
        self.world.sql(
            "update telegram.channel_invite_links set sweep_due_at = '-infinity' where channel_id = %s", self.id
        )
        self.world.sql("select telegram.sweep_channels()")
        self.world.sql(
            "update telegram.channel_members set due_at = now() where channel_id = %s and attempt_count > 0 and claimed_at is null"
            " and due_at > now()",
            self.id,
        )
        tg.set_status(
            self.school, self.chat, self.bystander, "left" if self.status(self.bystander) == "kicked" else "kicked"
        )

    def sweep_until(self, description, probe):
        return eventually(120, description, lambda: probe() or self.sweep(), 0.4)

    def members_where(self, condition, *params):
        return self.world.sql(
            f"select telegram_id from telegram.channel_members where channel_id = %s and {condition}", self.id, *params
        )

    def settle(self):
        """Returns when a sweep has seen the present permissions, and the bot has done all that followed."""
        self.world.sql(
            "update telegram.channel_invite_links set sweep_due_at = '-infinity' where channel_id = %s", self.id
        )
        self.sweep_until(
            "the bot has nothing left to do",
            lambda: self.world.sql(
                "select from telegram.channel_invite_links where channel_id = %s and sweep_due_at > '-infinity'",
                self.id,
            )
            and not self.members_where("due_at is not null"),
        )

    def expire_grace_period(self):
        self.settle()
        self.world.sql(
            "update telegram.channel_members set lost_at = lost_at - interval '1 minute' where channel_id = %s", self.id
        )
        self.settle()

    def add_person(self, name="Anna", has_order=True, starts=True):
        """A signed-in person with a `phone`, and with `has_order` an `order` of the club."""
        person = add_person(self.school, first_name=name, locale="en")
        person.phone = tg.link_telegram(self.school, {"id": person.id, "first_name": name}, starts)
        person.order = has_order and self.give(person.email)
        return person

    def join(self, *people):
        for person in people:
            self.ask(person.phone)
        self.sweep_until(
            "they are admitted",
            lambda: all(self.members_where("telegram_id = %s and status = 'inside'", p.phone.id) for p in people),
        )
        assert all(self.status(p.phone) == "member" for p in people)

    def assert_removed(self, phone, reason_text):
        """Returns the one message to the person that contains `reason_text`."""

        def matching_messages():
            return [m for m in phone.messages() if reason_text in m["text"]]

        (message,) = self.sweep_until(f"the person reads “{reason_text}”", matching_messages)
        assert self.status(phone) == "left"
        return message


@pytest.fixture
def club(school):
    club = FastClub(school)
    club.sweep_until("the channel has a link", club.link)
    return club


@pytest.fixture
def member(club):
    person = club.add_person()
    club.join(person)
    return person


def test_the_invite_is_one_tap_from_the_confirmation_or_three_without_linked_telegram(school, club):
    """Telegram adds its own buttons: Start, and Request to join."""
    linked, unlinked, phone = club.add_person(), add_person(school, locale="en"), tg.new_telegram_user(school)
    unlinked.order = club.give(unlinked.email)
    assert "start=link_" not in unlinked.get(f"/purchases/{unlinked.order}")
    visits = [{"link": school.sign_in_link(buyer.email), "order": buyer.order} for buyer in (linked, unlinked)]
    invite, deep_link = school.browse("posts_joining.mjs", desk=visits[0], phone=visits[1]).split()
    assert invite == club.link()
    phone.send("/start " + deep_link.split("?start=")[1])
    question = phone.wait_for_message()
    assert invite not in str(question)
    phone.press(question, "link_yes_")
    answer = eventually(60, "the bot invites", lambda: phone.last_with_button(invite))
    tg.request_to_join(school, phone, phone.buttons(answer)[0][2])
    club.sweep_until("the buyer is admitted", lambda: club.status(phone) == "member")


def test_buyer_is_let_in_and_removed_after_a_refund(club):
    buyer, shop = club.add_person(has_order=False), f"/shop/{club.product}"
    assert 'href="/channels' not in buyer.get("/library") and "You have no private channels" in buyer.get("/channels")
    club.ask(buyer.phone)
    pending_notice = buyer.phone.wait_for_message(
        "Your request to join “Club” is pending", "does not have access", limit=120
    )
    assert buyer.phone.buttons(pending_notice)[0][2].endswith(shop) and club.status(buyer.phone) == "left"
    buyer.send(shop, f"{shop}/order", payment_method="yookassa RUB 30000")
    ((order,),) = club.world.sql("select order_id::text from billing.orders where user_id = %s", buyer.id)
    pay(club.school, order)
    club.sweep_until("the purchase approves the join request", lambda: club.status(buyer.phone) == "member")
    club.sweep_until(
        "the page says so",
        lambda: "You are a member." in buyer.get("/channels") and 'href="/channels' in buyer.get("/library"),
    )
    buyer.phone.send("/library")
    eventually(
        120,
        "the bot's menu leads there",
        lambda: any(
            text == "Channels" and "/channels" in url
            for m in buyer.phone.messages()
            for text, _, url in buyer.phone.buttons(m)
        ),
    )

    for method in ("banChatMember", "unbanChatMember", "approveChatJoinRequest"):
        club.world.control(
            "POST", "/faults", {"target": "telegram", "path": f"/{method}", "kind": "drop_after", "count": 1}
        )
    club.revoke_order(order, "300")
    assert buyer.phone.buttons(club.assert_removed(buyer.phone, "was refunded"))[0][2].endswith(shop)
    club.give(buyer.email)
    club.sweep_until("the next order's message has the button", lambda: buyer.phone.last_with_button(club.link()))
    assert f'href="{club.link()}"' in buyer.get("/channels")
    club.sweep_until("the home page asks to join", lambda: "Join channel: Club" in buyer.get("/dashboard"))
    club.join(buyer)
    club.sweep_until("the home page stops asking", lambda: "Join channel: Club" not in buyer.get("/dashboard"))
    assert [fault["hits"] for fault in club.world.control("DELETE", "/faults")["removed"]] == [1, 1, 1]


def test_renewal_keeps_the_member_inside(club):
    person = club.add_person()
    club.join(person)
    renewal = club.give(person.email)
    ((end,),) = club.world.sql(
        "select to_char(ends_at at time zone 'UTC', 'FMDD FMMonth') from billing.orders where order_id = %s", renewal
    )
    assert end in person.get("/channels")
    club.world.sql("update billing.orders set begins_at = now() where order_id = %s", renewal)
    club.expire_orders([person.order])
    club.expire_grace_period()
    assert club.members_where("source = %s and status = 'inside'", renewal) and club.status(person.phone) == "member"


def test_bot_obeys_telegrams_rate_limit(club):
    world, person = club.world, club.add_person()
    world.control(
        "POST",
        "/faults",
        {
            "target": "telegram",
            "path": "/approveChatJoinRequest",
            "kind": "status_429",
            "count": 1,
            "retry_after": 3600,
        },
    )
    club.ask(person.phone)
    club.sweep_until(
        "the bot pauses",
        lambda: world.sql("select from telegram.membership_rate_limits where until > now() + interval '50 minutes'"),
    )
    club.sweep()
    assert (
        club.members_where("due_at <= now()")
        and world.sql("select from telegram.claim_member_steps('{main}', 8)") == []
    )
    assert club.status(person.phone) == "left" and "Join request sent" in person.get("/channels")
    world.sql("update telegram.membership_rate_limits set until = now()")
    club.sweep_until("the person is admitted after the pause", lambda: club.status(person.phone) == "member")


def test_access_moves_to_a_newly_linked_telegram_account(club, member):
    """One purchase, one Telegram account: the member unlinks the account that is inside, and links another."""
    other = tg.new_telegram_user(club.school)
    club.world.control("POST", "/telegram/users", {"user": other.id, "language_code": "en"})
    club.ask(other)
    link, offer = [
        value
        for _, _, value in other.buttons(other.wait_for_message("This Telegram account is not linked yet", limit=120))
    ]
    assert link.endswith("?start=link") and offer.endswith(club.product)
    club.world.sql(
        "insert into accounts.password_hashes (user_id, hash) values (%s, 'none')", member.id
    )  # another sign-in method
    member.send("/profile/identities", "/profile/identities/telegram/unlink")
    assert "Confirm your account there" in member.get("/channels")
    club.world.sql(
        "update accounts.users set telegram_id = %s, telegram_verified_at = now() where id = %s", other.id, member.id
    )
    club.sweep_until("the linked account is admitted", lambda: club.status(other) == "member")
    club.assert_removed(
        member.phone, "больше не привязан"
    )  # without an account, in the language of the person's Telegram


def test_members_are_removed_when_their_access_ends(club):
    ended, revoked, banned, manager, erased, joined = people = [
        club.add_person(name) for name in ("End", "Rev", "Ban", "Man", "Era", "Joi")
    ]
    club.join(*people)
    tg.set_status(club.school, club.chat, banned.phone, "kicked")
    tg.set_status(club.school, club.chat, manager.phone, "administrator", permissions=("post_messages",))
    club.sweep_until("the page shows the ban", lambda: "has banned you" in banned.get("/channels"))
    assert any(row for row in re.findall(r'"telegram_channel": ?"Club"', erased.get("/profile/export")))
    club.expire_orders([ended.order])
    for person in (revoked, banned, manager):
        club.revoke_order(person.order)
    club.world.gateway("DELETE", f"/v1/users/{erased.id}", {"reason": "asked for it"}, expect=(200, 204))
    kept = add_person(club.school)
    club.world.gateway(
        "POST", f"/v1/users/{kept.id}/merge", {"from": joined.id, "dry_run": False, "reason": "one person"}
    )
    for person, reason_text in ((ended, "has expired"), (revoked, "has revoked your access")):
        assert person.phone.button(club.assert_removed(person.phone, reason_text), f"/app/shop/{club.product}")
    club.sweep_until(
        "the erased person is out and forgotten", lambda: not club.members_where("telegram_id = %s", erased.phone.id)
    )
    club.expire_grace_period()
    assert [club.status(p.phone) for p in (banned, manager, erased, joined)] == [
        "kicked",
        "administrator",
        "left",
        "member",
    ]
    assert club.members_where("user_id = %s and has_access", kept.id) == [(joined.phone.id,)]
    assert not any("were removed" in m["text"] for p in (banned, manager, erased) for m in p.phone.messages())


def test_author_decides_about_people_whom_the_bot_did_not_let_in(school):
    """`before` joined before the bot, and so did one more person, whom the bot never learns of."""
    before = add_person(school, locale="en")
    before.phone = tg.link_telegram(school, {"id": before.id}, starts=False)
    club = FastClub(school, people=[before.phone, tg.new_telegram_user(school)])
    club.sweep_until("the channel has a link", club.link)
    club.join(club.add_person())
    world, author, added = club.world, seller(club.school), tg.new_telegram_user(club.school, "Added")
    order = club.give(before.email)
    tg.add_member_as_owner(club.school, club.chat, added)
    club.sweep_until(
        "the bot has asked about the buyer",
        lambda: "You are a member." in before.get("/channels") and "Added" in author.get(club.page),
    )
    club.revoke_order(order)
    club.expire_grace_period()
    assert club.status(before.phone) == club.status(added) == "member"

    api = f"/v1/channels/{club.id}"
    world.sql(
        "update telegram.channel_invite_links set count_due_at = now(), member_count = null where channel_id = %s",
        club.id,
    )
    listed = club.sweep_until(
        "the rest is counted",
        lambda: (found := world.gateway("GET", f"{api}/members"))["unidentified_member_count"] is not None and found,
    )
    assert listed["unidentified_member_count"] == 2 and listed["identified_member_count"] + 2 == len(
        tg.members_of(club.school, club.chat)
    ), listed  # with the owner
    assert all(
        text in author.get(club.page)
        for text in ("Telegram не даёт ботам список участников", "Остальных участников: 2")
    )
    rival = add_person(club.school)
    world.gateway("PUT", f"/v1/users/{rival.id}/roles", {"role": "author", "course_id": 3701})
    csrf = re.search(r'name="csrf" value="([^"]+)"', rival.get("/profile"))[1]
    for fields in (None, {"csrf": csrf, "telegram_id": added.id, "is_managed": "yes"}):
        assert " 404 " in expect_rejection(rival.get, club.page, fields)
    assert world.gateway("POST", f"{api}/member-decisions", {"is_managed": True}, expect=(400,))
    assert "/admin/students/csv" not in author.get(club.page), "the file would omit the member without an account"
    author.send(club.page, club.page, telegram_id=str(added.id), is_managed="yes")
    club.sweep_until("the author's choice is removed", lambda: club.status(added) == "left")
    club.sweep_until("the export is offered", lambda: "/admin/students/csv" in author.get(club.page))
    assert club.status(before.phone) == "member"


def test_revoked_invite_link_is_replaced(club, member):
    old = club.link()
    tg.revoke_link_as_owner(club.school, club.chat, old)
    club.settle()
    club.world.sql(
        "update telegram.channel_invite_links set link_checked_at = now() - interval '1 minute' where channel_id = %s",
        club.id,
    )

    def has_new_link():
        page, link = member.get("/channels"), club.link()  # the visit has the link checked
        return link not in (None, old) and link in page

    club.sweep_until("the page has a new link", has_new_link)
    assert [link["creates_join_request"] for link in tg.links_of(club.school, club.chat) if not link["is_revoked"]] == [
        True
    ]
    assert old not in club.world.log("telegram-bot")


def test_membership_follows_access_to_the_course(school):
    world = school.world
    club = FastClub(school, title="Class", is_included_with_course=True)
    leaver, ended, revoked, author = people = [types.SimpleNamespace(**school.enrol()) for _ in range(4)]
    for person in people:
        person.phone = tg.link_telegram(school, {"id": person.id})
    world.gateway("PUT", f"/v1/users/{author.id}/roles", {"role": "author", "course_id": COURSE})

    def sync_until(description, condition, *students):
        for person in students:
            world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": person.email})
        eventually(
            120,
            description,
            lambda: len(
                world.sql(
                    f"select from learning.enrollments where course_id = %s and stepik_user_id = any (%s) and {condition}",
                    COURSE,
                    [person.user for person in students],
                )
            )
            == len(students),
        )

    sync_until("the students are enrolled", "true", *people)
    note, shop = "This channel is included in your course.", f"/shop/{club.product}"
    reader = world.visitor(leaver.email)
    club.sweep_until("the purchase box warns a student", lambda: note in reader.get(shop))
    assert note not in add_person(school, locale="en").get(shop)
    club.join(*people)
    world.control("PUT", f"/students/{leaver.user}", {"enrolled": False})
    sync_until("the student has left on Stepik", "left_at is not null", leaver)
    world.sql(
        "insert into accounts.student_expiries select unnest(%s::uuid[]), %s, now()", [ended.id, author.id], COURSE
    )
    world.gateway(
        "POST",
        "/v1/revocations",
        {"user": revoked.email, "course": COURSE, "lesson": school.lessons[0], "reason": "a test"},
    )
    club.sweep_until(
        "both losses are seen",
        lambda: all(
            club.members_where("user_id = %s and access_loss_cause is not null", p.id) for p in (ended, revoked)
        ),
    )
    club.expire_grace_period()
    for person, reason_text in (
        (ended, "has expired"),
        (revoked, "a course that was refunded or is no longer available"),
    ):
        assert person.phone.button(club.assert_removed(person.phone, reason_text), "/app/shop")
    assert club.status(leaver.phone) == club.status(author.phone) == "member"
    world.sql("delete from accounts.user_roles where user_id = %s", author.id)
    world.gateway("DELETE", f"/v1/channels/{club.id}", expect=(204,))


def test_returned_ticket_removes_but_mass_removal_needs_confirmation(school):
    world = school.world
    show = add_show(school, ticket_types=(("Entry", "0", None),), is_online=True, venue="")
    club = FastClub(school, title="Hall", kind="supergroup", shows=[show["show_id"]])
    returner, staff, *guests = people = [club.add_person(has_order=False, starts=n == 0) for n in range(13)]
    world.sql(
        "insert into accounts.team_members (course_id, user_id, permissions) values (%s, %s, '{}')", COURSE, staff.id
    )
    (ticket,), *_ = [buy(school, person, show) for person in (returner, *guests)]
    club.join(*people)
    returner.send(f"/tickets/{ticket}/return", f"/tickets/{ticket}/return")
    club.sweep_until("the loss is seen", lambda: club.members_where("access_loss_cause is not null"))
    club.expire_grace_period()
    assert returner.phone.button(
        club.assert_removed(returner.phone, "your ticket, which was returned"), f"/app/events/{show['show_id']}"
    )

    def select_shows(shows):
        world.gateway("PATCH", f"/v1/channels/{club.id}", {"show_ids": shows})
        club.expire_grace_period()
        assert all(club.status(p.phone) == "member" for p in (staff, *guests))
        return world.gateway("GET", f"/v1/channels/{club.id}/members")["pending_removal_count"]

    assert [select_shows([]), select_shows([show["show_id"]]), select_shows([])] == [11, 0, 11]
    assert "11 человек сразу потеряли" in seller(school).get("/admin/problems")
    seller(school).send(club.page, club.page, is_managed="yes")
    club.sweep_until("the guests are out", lambda: all(club.status(p.phone) == "left" for p in guests))
    assert club.status(staff.phone) == "member"


def test_membership_ends_a_day_after_the_show(school):
    """Ticket holders, and students who need no ticket."""
    world, student = school.world, school.enrol()
    world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
    eventually(
        120,
        "the student is enrolled",
        lambda: world.sql("select from learning.enrollments where stepik_user_id = %s", student["user"]),
    )
    shows = [
        add_show(school, is_online=True, venue="", **options)
        for options in ({"ticket_types": (("Entry", "0", None),)}, {"ticket_types": (), "audience": "course"})
    ]
    ids = [show["show_id"] for show in shows]
    club = FastClub(school, title="Evening", shows=ids)
    guest = club.add_person(has_order=False)
    buy(school, guest, shows[0])
    club.join(guest)

    def end_show(hours_ago):
        """Returns the shows that still give the channel."""
        world.sql(
            "update tickets.shows set starts_at = now() - interval '3 days', ends_at = now() - %s * interval '1 hour'"
            " where show_id = any (%s::uuid[])",
            hours_ago,
            ids,
        )
        return {
            source
            for source, in world.sql(
                "select source from telegram.channel_rights() where channel_id = %s and access_reason = 'show'", club.id
            )
        }

    assert end_show(23) == set(ids) and "Join on Telegram" in guest.get(shows[0]["path"])
    assert end_show(25) == set() and "on Telegram" not in guest.get(shows[0]["path"])
    club.assert_removed(guest.phone, "an event that has ended")


def test_shop_warns_owners_and_banned_people(school):
    club = FastClub(school, title="For good")
    owner, banned, shop = club.add_person(), club.add_person(), f"/shop/{club.product}"
    assert "Purchased" not in owner.get(shop), "a month can be renewed"
    school.world.sql("update billing.orders set ends_at = null, term = 'forever' where user_id = %s", owner.id)
    assert "Purchased" in owner.get(shop) and f"{shop}/order" not in owner.get(shop)
    club.join(banned)
    assert "has banned you" not in banned.get(shop)
    tg.set_status(school, club.chat, banned.phone, "kicked")
    club.sweep_until("the product's page shows the ban", lambda: "has banned you" in banned.get(shop))
