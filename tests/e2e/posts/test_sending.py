"""Approved posts are published once or are held, are updated when their data changes, and report problems.

Each scenario has a channel of its own, and is a generator that yields where it needs publisher's next tick. The
selected scenarios take their steps together: one after another they would wait four minutes for ticks. Each has
its own result, and `-k NAME` runs one alone."""
import functools
import html
import json
import re
import uuid

import pytest

from support.box_office import add_show, in_hours, update_show, seller
from support.channels import (
    backdate_chat,
    chat_of,
    connect_channel,
    delete_post_as_owner,
    post_as_owner,
    posts_in,
    set_rights,
    new_telegram_user,
)
from support.phone import Phone
from support.scheduled_posts import TEXT, link_of, wait_for_outcome, schedule_posts, put_product
from support.tickets import find_notifications
from support.world import COURSE, eventually

SHOW_TEXT = "{{title}}\n{{date}}\n{{link}}"


class Case:
    def __init__(self, school):
        self.school, self.world, self.owner = school, school.world, new_telegram_user(school)
        self.owner.send("/start")
        self.chat, self.channel = connect_channel(school, self.owner)

    def plan(self, subject=None, **how):
        self.post = schedule_posts(self.school, subject or self.school.steady_product, [self.channel], **how)
        return self.post

    def plan_show(self, text=SHOW_TEXT, in_seconds=0, **changes):
        show = add_show(self.school, **changes)
        self.plan(("show", show["show_id"]), text=text, in_seconds=in_seconds)
        return show

    def make_due(self):
        self.world.sql("update posts.posts set send_at = now() where post_id = %s", self.post)

    def has(self, **wanted):
        return wait_for_outcome(self.school, self.post, **wanted)

    def assert_held(self, because):
        eventually(
            240,
            f"the post is held: {because}",
            lambda: self.world.sql(
                "select 1 from posts.posts where post_id = %s and hold_reason = %s", self.post, because
            ),
        )
        self.assert_notified(f"post_waits/{self.post}/%")
        assert not self.messages()

    def assert_notified(self, deduplication_key):
        eventually(
            240, f"the notification {deduplication_key}", lambda: find_notifications(self.world, deduplication_key)
        )

    def messages(self):
        return posts_in(self.school, self.chat)

    def shows(self, begins):
        """The channel's one post, once its text begins so."""

        def look():
            found = self.messages()
            return found if found and found[0]["text"].startswith(begins) else None

        (message,) = eventually(240, f"the post begins with “{begins}”", look)
        return message

    def page(self):
        return html.unescape(seller(self.school).get(f"/admin/posts/{self.post}"))

    def press(self, decision):
        seller(self.school).send(
            f"/admin/posts/{self.post}", f"/admin/posts/{self.post}/placements/", decision=decision
        )

    def act(self, action, **body):
        self.world.gateway("POST", f"/v1/posts/{self.post}/{action}", body)

    def is_in_today(self, kind):
        return bool(
            self.world.sql("select 1 from accounts.v_today where kind = %s and path like %s", kind, f"%{self.post}%")
        )


# ---- published posts are kept up to date ----


def price_changes_and_sale_ends(c):
    product = put_product(c.school)
    c.plan(product)
    yield
    sent, message = c.has(state="sent"), c.shows("Малая группа")
    assert "500" in message["text"] and link_of(message) in message["text"]
    assert sent["url"].endswith(f"/{message['message_id']}") and sent["url"] in c.page()
    put_product(c.school, product, "700")
    yield
    edited = c.shows("Цена изменилась.\n")
    assert "700" in edited["text"] and edited["link_preview_options"]["url"] != message["link_preview_options"]["url"]
    put_product(c.school, product, "700", state="draft")
    yield
    c.shows("Это предложение больше не действует.\n")


def show_moves_and_is_cancelled(c):
    show = c.plan_show()
    yield
    date = c.shows("Вечер вопросов")["text"].split("\n")[1]
    update_show(c.school, show, starts_at=in_hours(120), ends_at=in_hours(122))
    yield
    assert date not in c.shows("Время изменилось.\n")["text"]
    c.world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})
    yield
    c.shows("Событие отменено.\n")


def show_gets_a_new_date_after_its_end(c):
    show = c.plan_show()
    yield
    c.has(state="sent")
    c.world.sql(
        "update tickets.shows set starts_at = now() - interval '3 hours', ends_at = now() - interval '1 hour' where show_id = %s;"
        "update posts.placements set latest_subject_facts = jsonb_set(latest_subject_facts, '{starts_at}', to_jsonb(floor(extract(epoch from now()))::bigint - 10800))"
        " where post_id = %s",
        show["show_id"],
        c.post,
    )
    yield
    eventually(
        240,
        "the end is seen",
        lambda: c.world.sql(
            "select 1 from posts.placements l join posts.posts p using (post_id) where post_id = %s"
            " and l.latest_subject_facts = posts.facts_of(p.subject_kind, p.subject_id, p.course_id)",
            c.post,
        ),
    )
    c.shows("Вечер вопросов")
    update_show(c.school, show, starts_at=in_hours(120), ends_at=in_hours(122))
    yield
    c.shows("Время изменилось.\n")


def seat_count_updates_are_throttled(c):
    show = c.plan_show("{{seats_left}}\n{{title}}\n{{link}}", in_seconds=3600, capacity=30)
    update_show(c.school, show, capacity=20)
    c.make_due()
    yield
    c.shows("Осталось 20")
    update_show(c.school, show, capacity=10)
    assert c.world.sql(
        "set local search_path = posts; select needs_edit(l, jsonb_set(latest_subject_facts, '{seats_left}', '10')) from placements l"
        " where post_id = %s and requested_at > now() - interval '14 minutes'",
        c.post,
    ) != [(True,)]
    c.world.sql("update posts.placements set requested_at = now() - interval '16 minutes' where post_id = %s", c.post)
    yield
    c.shows("Осталось 10")


def is_edited_and_unpublished(c):
    c.plan()
    yield
    c.has(state="sent")
    c.world.gateway("PATCH", f"/v1/posts/{c.post}", {"revision": 1, "texts": ["Смотрите: " + TEXT], "approve": True})
    yield
    c.shows("Смотрите")
    c.act("cancel")
    yield
    c.has(state="unpublished")
    assert not c.messages()


def is_unpublished_after_two_days(c):
    c.plan()
    yield
    c.has(state="sent")
    backdate_chat(c.school, c.chat, 49 * 3600)
    c.act("cancel")
    yield
    c.has(state="unpublished")
    assert not Phone.buttons(c.shows("Этот пост отозван."))


def is_deleted_manually(c):
    product = put_product(c.school)
    c.plan(product)
    yield
    delete_post_as_owner(c.school, c.chat, c.shows("")["message_id"])
    put_product(c.school, product, "700")
    yield
    c.has(state="unpublished", reason="deleted_manually")
    assert not c.messages()


def disconnected_channel_only_unpublishes(c, leave, reason):
    product = put_product(c.school)
    c.plan(product)
    yield
    c.has(state="sent")
    leave(c)
    put_product(c.school, product, "700")
    yield
    c.has(state="sent", reason=reason, decisions=["dismiss"] if reason == "channel_gone" else ["retry", "dismiss"])
    c.assert_notified(f"post_sent/{c.post}/%")
    assert "500 ₽" in c.shows("Малая группа")["text"].replace("\xa0", " ") and "прежний текст" in c.page()
    c.act("cancel")
    yield
    c.has(state="unpublished")
    assert not c.messages()
    c.world.sql("update telegram.channels set course_id = null where channel_id = %s", c.channel)


def edit_skips_disconnected_channel(c, leave, reason):
    left = Case(c.school)
    c.post = schedule_posts(c.school, put_product(c.school), [c.channel, left.channel])

    def settled():
        found = c.world.gateway("GET", f"/v1/posts/{c.post}/placements")["placements"]
        return all(one["state"] == "sent" and not one["has_pending_edit"] for one in found) and {
            one["channel_id"]: one["reason"] for one in found
        }

    yield
    eventually(240, "the post is in both channels", settled)
    leave(left)
    c.world.gateway("PATCH", f"/v1/posts/{c.post}", {"revision": 1, "texts": ["Смотрите: " + TEXT], "approve": True})
    yield
    assert eventually(240, "both channels have an outcome", settled) == {c.channel: "", left.channel: reason}
    c.shows("Смотрите")
    left.shows("Малая группа")
    c.world.sql("update telegram.channels set course_id = null where channel_id = %s", left.channel)


# Each way in which a channel leaves the author, and the reason that the author gets: it is disconnected, its course is another author's, or
# somebody else has added the bot.
DISCONNECTIONS = {
    "disconnected": (lambda c: c.world.gateway("DELETE", f"/v1/channels/{c.channel}", expect=(204,)), "channel_gone"),
    "other_course": (
        lambda c: c.world.sql(
            "update telegram.channels set course_id = %s where channel_id = %s", COURSE + 1000, c.channel
        ),
        "channel_gone",
    ),
    "other_owner": (
        lambda c: c.world.sql(
            "update telegram.channels set unapproved_admin_rights = '{}' where channel_id = %s", c.channel
        ),
        "chat not found",
    ),
}


def events_come_twice_and_out_of_order(c):
    placement = str(uuid.uuid4())
    for revision in (2, 1, 2, 1):
        event = str(uuid.uuid4())
        data = {
            "placement_id": placement,
            "revision": revision,
            "attempt": 1,
            "channel_id": c.channel,
            "text": f"Revision {revision}",
            "button_text": "Go",
            "button_url": "https://example.org/p/1",
            "is_withdrawn": False,
        }
        body = {
            "specversion": "1.0",
            "id": event,
            "source": "/publisher",
            "type": "post_requested",
            "time": "2026-01-02T03:10:05.400000Z",
            "subject": f"placement/{placement}",
            "dataschema": "urn:coursegate:event:post_requested:v1",
            "datacontenttype": "application/json",
            "correlationid": event,
            "data": data,
        }
        c.world.sql(
            "insert into posts.outbox (message_id, type, routing_key, correlation_id, traceparent, body)"
            " values (%s, 'post_requested', 'post_requested.v1', %s, '', %s)",
            event,
            event,
            json.dumps(body),
        )
    yield
    eventually(
        240,
        "the events have come",
        lambda: c.world.sql(
            "select 1 from telegram.channel_posts where body ->> 'text' = 'Revision 2' and state = 'sent'"
        ),
    )
    yield
    yield
    c.shows("Revision 2")


# ---- what holds a post ---------------------------------------------------------------------------


def price_differs_from_the_approval(c):
    product = put_product(c.school)
    c.plan(product, in_seconds=3600)
    put_product(c.school, product, "900")
    yield
    c.assert_held("facts_changed")  # an hour before its time
    c.make_due()
    yield
    c.act("approve", revision=1)
    yield
    assert "900" in c.shows("Малая группа")["text"]


def post_goes_with_the_new_price(c):
    product = put_product(c.school)
    c.plan(product, in_seconds=3600, skips_reapproval=True)
    put_product(c.school, product, "900")
    c.make_due()
    yield
    assert "900" in c.shows("Малая группа")["text"]


def typed_price_is_outdated(c):
    product = put_product(c.school)
    put_product(c.school, product, "700")
    c.plan(product, in_seconds=3600, skips_reapproval=True, text="{{title}}: всего 700 ₽\n{{link}}")
    put_product(c.school, product, "900")
    c.make_due()
    yield
    c.assert_held("facts_changed")


def product_is_gone(c):
    product = put_product(c.school)
    c.plan(product, in_seconds=3600, skips_reapproval=True)
    put_product(c.school, product, state="draft")
    c.make_due()
    yield
    c.assert_held("subject_gone")


def scheduled_time_is_missed(c):
    sent, skipped, asked = (c.plan(in_seconds=-3600, late_policy=rule) for rule in ("send", "skip", "ask"))
    yield
    wait_for_outcome(c.school, sent, state="sent")
    wait_for_outcome(c.school, skipped, state="missed", reason="late_skipped")
    c.assert_notified(f"post_waits/{asked}/%")
    assert len(c.messages()) == 1


def bot_was_offline(c):
    c.world.sql(
        "insert into telegram.post_rate_limits (channel_id, blocked_until) values (%s, now() + interval '1 day')",
        c.channel,
    )
    c.plan(late_policy="ask")
    yield
    eventually(
        240,
        "the bot has the post and its last moment",
        lambda: c.world.sql(
            "update telegram.channel_posts set not_after = not_after - interval '1 hour' where channel_id = %s returning 1",
            c.channel,
        ),
    )
    c.world.sql(
        "update posts.posts set send_at = send_at - interval '1 hour', approved_at = approved_at - interval '1 hour' where post_id = %s;"
        "delete from telegram.post_rate_limits where channel_id = %s",
        c.post,
        c.channel,
    )
    yield
    yield
    c.assert_held("late")


def show_has_begun(c):
    show = c.plan_show(in_seconds=3600)
    c.world.sql("update tickets.shows set starts_at = now() - interval '1 minute' where show_id = %s", show["show_id"])
    c.make_due()
    yield
    c.has(state="missed", reason="show_began")
    assert not c.messages()


def show_is_cancelled(c):
    """A correction of a post that is out elsewhere can store the cancellation as an approved fact."""
    show = c.plan_show(in_seconds=3600)
    c.world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})
    c.world.sql(
        "update posts.posts set approved_facts = posts.facts_of(subject_kind, subject_id, course_id) where post_id = %s",
        c.post,
    )
    c.make_due()
    yield
    c.has(state="missed", reason="show_cancelled", decisions=[])
    assert not c.messages() and "событие отменено" in c.page()


def waiting_channel_is_skipped(c):
    product, late = put_product(c.school), Case(c.school)
    c.plan(product)
    yield
    c.has(state="sent")
    put_product(c.school, product, "700")
    c.world.sql(
        "insert into posts.placements (post_id, channel_id) values (%s, %s);"  # as after a retry
        "update posts.posts set state = 'approved' where post_id = %s",
        c.post,
        late.channel,
        c.post,
    )
    yield
    c.assert_notified(f"post_waits/{c.post}/%")
    assert (
        "Пост вышел не во всех каналах" in c.page()
        and c.world.gateway("GET", f"/v1/posts/{c.post}/preview")["is_published"]
    )
    c.press("dismiss")
    assert c.world.gateway("GET", f"/v1/posts/{c.post}")["state"] == "done" and "Пропущен по вашему решению" in c.page()
    assert c.messages() and not late.messages()


def channel_has_gone_to_another_author(c):
    c.world.sql("update telegram.channels set course_id = %s where channel_id = %s", COURSE + 1000, c.channel)
    c.plan()
    yield
    c.has(state="refused", reason="channel_gone", channel=None)
    assert not c.messages()
    c.press("dismiss")
    assert not c.is_in_today("post_refused")
    c.world.sql("update telegram.channels set course_id = null where channel_id = %s", c.channel)


# ---- what Telegram rejects or leaves unanswered --------------------------------------------------


def bot_may_not_post(c):
    set_rights(c.school, c.chat, ("invite_users",))
    c.plan()
    yield
    assert c.has(state="refused")["reason"] in c.page() and c.is_in_today("post_refused")
    c.assert_notified(f"post_refused/{c.channel}/%")
    yield
    set_rights(c.school, c.chat)
    c.press("retry")
    yield
    sent = c.has(state="sent", decisions=[])
    assert len(c.messages()) == 1 and not c.is_in_today("post_refused")
    path = f"/v1/posts/{c.post}/placements/{sent['placement_id']}/decisions"
    c.world.gateway("POST", path, {"decision": "retry"}, expect=(412,))
    assert c.world.gateway("POST", path, {"decision": "again"}, expect=(400,))["field"] == "decision"


def drop_response(c, before_search=lambda: None, **post):
    """Two steps. The sandbox drops the response to one post of this channel."""
    c.world.control(
        "POST",
        "/faults",
        {"target": "telegram", "path": "/sendMessage", "body_has": str(c.chat), "kind": "drop_after", "count": 1},
    )
    c.plan(**post)
    yield
    eventually(
        240,
        "the response is lost",
        lambda: c.world.sql(
            "select 1 from telegram.channel_posts join posts.placements using (placement_id)"
            " where post_id = %s and (is_interrupted or call_number > 0 and method is distinct from 'sendMessage')",
            c.post,
        ),
    )
    before_search()
    c.world.sql(
        "update telegram.channel_posts set due_at = now() where channel_id = %s and method = 'sendMessage'", c.channel
    )
    yield


def lost_post_is_found(c, **post):
    def overtake():
        """A call that began before the lost one reaches Telegram after it."""
        c.world.sql(
            "insert into telegram.channel_posts (placement_id, channel_id, bot, revision, attempt, body, link, is_withdrawn, state, chat_id,"
            " message_id, sent_at) select gen_random_uuid(), channel_id, bot, 1, 1, '{}', '', false, 'sent', chat_id, %s, min(sent_at)"
            " from telegram.channel_posts where channel_id = %s group by channel_id, bot, chat_id",
            post_as_owner(c.school, c.chat, "Пост автора"),
            c.channel,
        )

    c.plan()
    yield
    c.has(state="sent")
    post_as_owner(c.school, c.chat, "Пост автора")
    yield from drop_response(c, overtake, **post)
    assert c.has(state="sent")["url"].endswith(f"/{c.messages()[1]['message_id']}") and len(c.messages()) == 2
    assert "Пост автора" in [m.get("text") for m in chat_of(c.school, c.chat)["messages"]]
    assert not [m for m in c.owner.messages() if re.search("Пост автора|Малая группа", m["text"])]


def lost_plain_post_is_found(c):
    """It has no button by which the search could know it."""
    yield from lost_post_is_found(c, subject=("none", ""), text="**Пост** автора: a < b\n```\n\tc & d\n```")


def first_post_is_unconfirmed(c):
    yield
    yield from drop_response(c)
    c.has(state="unconfirmed", decisions=["mark_published", "retry"])
    c.assert_notified(f"post_unconfirmed/{c.post}/%")
    assert "Пост есть в канале?" in c.page() and c.is_in_today("post_unconfirmed")
    c.press("mark_published")
    c.has(state="sent", reason="unknown_message")
    assert len(c.messages()) == 1 and not c.is_in_today("post_unconfirmed")


CASES = (
    price_changes_and_sale_ends,
    show_moves_and_is_cancelled,
    seat_count_updates_are_throttled,
    is_edited_and_unpublished,
    is_unpublished_after_two_days,
    is_deleted_manually,
    events_come_twice_and_out_of_order,
    price_differs_from_the_approval,
    post_goes_with_the_new_price,
    typed_price_is_outdated,
    product_is_gone,
    scheduled_time_is_missed,
    bot_was_offline,
    show_gets_a_new_date_after_its_end,
    show_has_begun,
    show_is_cancelled,
    waiting_channel_is_skipped,
    channel_has_gone_to_another_author,
    bot_may_not_post,
)
LOST_RESPONSE_CASES = (lost_post_is_found, lost_plain_post_is_found, first_post_is_unconfirmed)
SCENARIOS = {case.__name__: case for case in CASES + LOST_RESPONSE_CASES} | {
    f"{case.__name__}-{how}": functools.partial(case, leave=leave, reason=reason)
    for how, (leave, reason) in DISCONNECTIONS.items()
    for case in (disconnected_channel_only_unpublishes, edit_skips_disconnected_channel)
}


@pytest.fixture(scope="module")
def endings(request, school):
    """Runs the selected scenarios. Returns the exception that ended each: StopIteration if it has passed."""
    world, endings = school.world, {}
    school.steady_product = put_product(school)
    selected = [item.callspec.params["name"] for item in request.session.items if item.function is test_sending]
    running = {name: SCENARIOS[name](Case(school)) for name in selected}
    losing = [name for name in selected if SCENARIOS[name] in LOST_RESPONSE_CASES]
    cases = [name for name in selected if name not in losing]

    def step(names):
        for name in names:
            try:
                next(running[name])
            except Exception as ending:
                endings.setdefault(name, ending)

    step(losing + cases)
    step(cases)
    eventually(
        240,
        "the first posts are out",
        lambda: not world.sql(
            "select 1 from posts.placements l join posts.posts p using (post_id) where p.subject_id = %s and p.late_policy = 'send'"
            " and l.state in ('waiting', 'requested')",
            school.steady_product[1],
        ),
    )
    step(losing)
    step(losing)
    step(cases)
    step(cases + losing)
    step(cases + losing)
    return endings


@pytest.mark.parametrize("name", SCENARIOS)
def test_sending(endings, name):
    assert name in endings, "the scenario has more steps than were run"
    if not isinstance(endings[name], StopIteration):
        raise endings[name]
