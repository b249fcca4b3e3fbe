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
    """One scenario's channel, its owner, and the post that the scenario has scheduled last."""

    def __init__(self, school):
        self.school, self.world, self.owner = school, school.world, new_telegram_user(school)
        self.owner.send("/start")
        self.chat, self.channel = connect_channel(school, self.owner)

    def schedule_post(self, subject=None, **options):
        self.post = schedule_posts(self.school, subject or self.school.steady_product, [self.channel], **options)
        return self.post

    def schedule_show_post(self, text=SHOW_TEXT, in_seconds=0, **changes):
        show = add_show(self.school, **changes)
        self.schedule_post(("show", show["show_id"]), text=text, in_seconds=in_seconds)
        return show

    def make_due(self):
        self.world.sql("update posts.posts set send_at = now() where post_id = %s", self.post)

    def wait_for_outcome(self, **wanted):
        return wait_for_outcome(self.school, self.post, **wanted)

    def assert_held(self, reason):
        eventually(
            240,
            f"the post is held: {reason}",
            lambda: self.world.sql(
                "select 1 from posts.posts where post_id = %s and hold_reason = %s", self.post, reason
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

    def wait_for_message(self, prefix):
        """The channel's one post, once its text begins with `prefix`."""

        def look():
            found = self.messages()
            return found if found and found[0]["text"].startswith(prefix) else None

        (message,) = eventually(240, f"the post begins with “{prefix}”", look)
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


def price_changes_and_sale_ends(case):
    product = put_product(case.school)
    case.schedule_post(product)
    yield
    sent, message = case.wait_for_outcome(state="sent"), case.wait_for_message("Малая группа")
    assert "500" in message["text"] and link_of(message) in message["text"]
    assert sent["url"].endswith(f"/{message['message_id']}") and sent["url"] in case.page()
    put_product(case.school, product, "700")
    yield
    edited = case.wait_for_message("Цена изменилась.\n")
    assert "700" in edited["text"] and edited["link_preview_options"]["url"] != message["link_preview_options"]["url"]
    put_product(case.school, product, "700", state="draft")
    yield
    case.wait_for_message("Это предложение больше не действует.\n")


def show_moves_and_is_cancelled(case):
    show = case.schedule_show_post()
    yield
    date = case.wait_for_message("Вечер вопросов")["text"].split("\n")[1]
    update_show(case.school, show, starts_at=in_hours(120), ends_at=in_hours(122))
    yield
    assert date not in case.wait_for_message("Время изменилось.\n")["text"]
    case.world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})
    yield
    case.wait_for_message("Событие отменено.\n")


def show_gets_a_new_date_after_its_end(case):
    show = case.schedule_show_post()
    yield
    case.wait_for_outcome(state="sent")
    case.world.sql(
        "update tickets.shows set starts_at = now() - interval '3 hours', ends_at = now() - interval '1 hour' where show_id = %s;"
        "update posts.placements set latest_subject_facts = jsonb_set(latest_subject_facts, '{starts_at}', to_jsonb(floor(extract(epoch from now()))::bigint - 10800))"
        " where post_id = %s",
        show["show_id"],
        case.post,
    )
    yield
    eventually(
        240,
        "the end is seen",
        lambda: case.world.sql(
            "select 1 from posts.placements l join posts.posts p using (post_id) where post_id = %s"
            " and l.latest_subject_facts = posts.facts_of(p.subject_kind, p.subject_id, p.course_id)",
            case.post,
        ),
    )
    case.wait_for_message("Вечер вопросов")
    update_show(case.school, show, starts_at=in_hours(120), ends_at=in_hours(122))
    yield
    case.wait_for_message("Время изменилось.\n")


def seat_count_updates_are_throttled(case):
    show = case.schedule_show_post("{{seats_left}}\n{{title}}\n{{link}}", in_seconds=3600, capacity=30)
    update_show(case.school, show, capacity=20)
    case.make_due()
    yield
    case.wait_for_message("Осталось 20")
    update_show(case.school, show, capacity=10)
    assert case.world.sql(
        "set local search_path = posts; select needs_edit(l, jsonb_set(latest_subject_facts, '{seats_left}', '10')) from placements l"
        " where post_id = %s and requested_at > now() - interval '14 minutes'",
        case.post,
    ) != [(True,)]
    case.world.sql(
        "update posts.placements set requested_at = now() - interval '16 minutes' where post_id = %s", case.post
    )
    yield
    case.wait_for_message("Осталось 10")


def is_edited_and_unpublished(case):
    case.schedule_post()
    yield
    case.wait_for_outcome(state="sent")
    case.world.gateway(
        "PATCH", f"/v1/posts/{case.post}", {"revision": 1, "texts": ["Смотрите: " + TEXT], "approve": True}
    )
    yield
    case.wait_for_message("Смотрите")
    case.act("cancel")
    yield
    case.wait_for_outcome(state="unpublished")
    assert not case.messages()


def is_unpublished_after_two_days(case):
    case.schedule_post()
    yield
    case.wait_for_outcome(state="sent")
    backdate_chat(case.school, case.chat, 49 * 3600)
    case.act("cancel")
    yield
    case.wait_for_outcome(state="unpublished")
    assert not Phone.buttons(case.wait_for_message("Этот пост отозван."))


def is_deleted_manually(case):
    product = put_product(case.school)
    case.schedule_post(product)
    yield
    delete_post_as_owner(case.school, case.chat, case.wait_for_message("")["message_id"])
    put_product(case.school, product, "700")
    yield
    case.wait_for_outcome(state="unpublished", reason="deleted_manually")
    assert not case.messages()


def disconnected_channel_only_unpublishes(case, leave, reason):
    product = put_product(case.school)
    case.schedule_post(product)
    yield
    case.wait_for_outcome(state="sent")
    leave(case)
    put_product(case.school, product, "700")
    yield
    case.wait_for_outcome(
        state="sent", reason=reason, decisions=["dismiss"] if reason == "channel_gone" else ["retry", "dismiss"]
    )
    case.assert_notified(f"post_sent/{case.post}/%")
    assert (
        "500 ₽" in case.wait_for_message("Малая группа")["text"].replace("\xa0", " ") and "прежний текст" in case.page()
    )
    case.act("cancel")
    yield
    case.wait_for_outcome(state="unpublished")
    assert not case.messages()
    case.world.sql("update telegram.channels set course_id = null where channel_id = %s", case.channel)


def edit_skips_disconnected_channel(case, leave, reason):
    disconnected = Case(case.school)
    case.post = schedule_posts(case.school, put_product(case.school), [case.channel, disconnected.channel])

    def reasons_once_sent():
        found = case.world.gateway("GET", f"/v1/posts/{case.post}/placements")["placements"]
        return all(placement["state"] == "sent" and not placement["has_pending_edit"] for placement in found) and {
            placement["channel_id"]: placement["reason"] for placement in found
        }

    yield
    eventually(240, "the post is in both channels", reasons_once_sent)
    leave(disconnected)
    case.world.gateway(
        "PATCH", f"/v1/posts/{case.post}", {"revision": 1, "texts": ["Смотрите: " + TEXT], "approve": True}
    )
    yield
    assert eventually(240, "both channels have an outcome", reasons_once_sent) == {
        case.channel: "",
        disconnected.channel: reason,
    }
    case.wait_for_message("Смотрите")
    disconnected.wait_for_message("Малая группа")
    case.world.sql("update telegram.channels set course_id = null where channel_id = %s", disconnected.channel)


# Each way in which an author loses a channel, and the reason that the placement then has: the channel is disconnected,
# it belongs to another author's course, or somebody else has added the bot.
DISCONNECTIONS = {
    "disconnected": (
        lambda case: case.world.gateway("DELETE", f"/v1/channels/{case.channel}", expect=(204,)),
        "channel_gone",
    ),
    "other_course": (
        lambda case: case.world.sql(
            "update telegram.channels set course_id = %s where channel_id = %s", COURSE + 1000, case.channel
        ),
        "channel_gone",
    ),
    "other_owner": (
        lambda case: case.world.sql(
            "update telegram.channels set unapproved_admin_rights = '{}' where channel_id = %s", case.channel
        ),
        "chat not found",
    ),
}


def events_come_twice_and_out_of_order(case):
    placement = str(uuid.uuid4())
    for revision in (2, 1, 2, 1):
        event = str(uuid.uuid4())
        data = {
            "placement_id": placement,
            "revision": revision,
            "attempt": 1,
            "channel_id": case.channel,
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
        case.world.sql(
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
        lambda: case.world.sql(
            "select 1 from telegram.channel_posts where body ->> 'text' = 'Revision 2' and state = 'sent'"
        ),
    )
    yield
    yield
    case.wait_for_message("Revision 2")


# ---- what holds a post ---------------------------------------------------------------------------


def price_differs_from_the_approval(case):
    product = put_product(case.school)
    case.schedule_post(product, in_seconds=3600)
    put_product(case.school, product, "900")
    yield
    case.assert_held("facts_changed")  # an hour before its time
    case.make_due()
    yield
    case.act("approve", revision=1)
    yield
    assert "900" in case.wait_for_message("Малая группа")["text"]


def post_goes_with_the_new_price(case):
    product = put_product(case.school)
    case.schedule_post(product, in_seconds=3600, skips_reapproval=True)
    put_product(case.school, product, "900")
    case.make_due()
    yield
    assert "900" in case.wait_for_message("Малая группа")["text"]


def typed_price_is_outdated(case):
    product = put_product(case.school)
    put_product(case.school, product, "700")
    case.schedule_post(product, in_seconds=3600, skips_reapproval=True, text="{{title}}: всего 700 ₽\n{{link}}")
    put_product(case.school, product, "900")
    case.make_due()
    yield
    case.assert_held("facts_changed")


def product_is_gone(case):
    product = put_product(case.school)
    case.schedule_post(product, in_seconds=3600, skips_reapproval=True)
    put_product(case.school, product, state="draft")
    case.make_due()
    yield
    case.assert_held("subject_gone")


def scheduled_time_is_missed(case):
    sent, skipped, held = (case.schedule_post(in_seconds=-3600, late_policy=rule) for rule in ("send", "skip", "ask"))
    yield
    wait_for_outcome(case.school, sent, state="sent")
    wait_for_outcome(case.school, skipped, state="missed", reason="late_skipped")
    case.assert_notified(f"post_waits/{held}/%")
    assert len(case.messages()) == 1


def bot_was_offline(case):
    case.world.sql(
        "insert into telegram.post_rate_limits (channel_id, blocked_until) values (%s, now() + interval '1 day')",
        case.channel,
    )
    case.schedule_post(late_policy="ask")
    yield
    eventually(
        240,
        "the bot has the post, whose deadline is now moved into the past",
        lambda: case.world.sql(
            "update telegram.channel_posts set not_after = not_after - interval '1 hour' where channel_id = %s returning 1",
            case.channel,
        ),
    )
    case.world.sql(
        "update posts.posts set send_at = send_at - interval '1 hour', approved_at = approved_at - interval '1 hour' where post_id = %s;"
        "delete from telegram.post_rate_limits where channel_id = %s",
        case.post,
        case.channel,
    )
    yield
    yield
    case.assert_held("late")


def show_has_begun(case):
    show = case.schedule_show_post(in_seconds=3600)
    case.world.sql(
        "update tickets.shows set starts_at = now() - interval '1 minute' where show_id = %s", show["show_id"]
    )
    case.make_due()
    yield
    case.wait_for_outcome(state="missed", reason="show_began")
    assert not case.messages()


def show_is_cancelled(case):
    """A correction of a post that is out elsewhere can store the cancellation as an approved fact."""
    show = case.schedule_show_post(in_seconds=3600)
    case.world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})
    case.world.sql(
        "update posts.posts set approved_facts = posts.facts_of(subject_kind, subject_id, course_id) where post_id = %s",
        case.post,
    )
    case.make_due()
    yield
    case.wait_for_outcome(state="missed", reason="show_cancelled", decisions=[])
    assert not case.messages() and "событие отменено" in case.page()


def waiting_channel_is_skipped(case):
    product, late = put_product(case.school), Case(case.school)
    case.schedule_post(product)
    yield
    case.wait_for_outcome(state="sent")
    put_product(case.school, product, "700")
    case.world.sql(
        "insert into posts.placements (post_id, channel_id) values (%s, %s);"  # as after a retry
        "update posts.posts set state = 'approved' where post_id = %s",
        case.post,
        late.channel,
        case.post,
    )
    yield
    case.assert_notified(f"post_waits/{case.post}/%")
    assert (
        "Пост вышел не во всех каналах" in case.page()
        and case.world.gateway("GET", f"/v1/posts/{case.post}/preview")["is_published"]
    )
    case.press("dismiss")
    assert (
        case.world.gateway("GET", f"/v1/posts/{case.post}")["state"] == "done"
        and "Пропущен по вашему решению" in case.page()
    )
    assert case.messages() and not late.messages()


def channel_has_gone_to_another_author(case):
    case.world.sql("update telegram.channels set course_id = %s where channel_id = %s", COURSE + 1000, case.channel)
    case.schedule_post()
    yield
    case.wait_for_outcome(state="refused", reason="channel_gone", channel=None)
    assert not case.messages()
    case.press("dismiss")
    assert not case.is_in_today("post_refused")
    case.world.sql("update telegram.channels set course_id = null where channel_id = %s", case.channel)


# ---- what Telegram rejects or leaves unanswered --------------------------------------------------


def bot_may_not_post(case):
    set_rights(case.school, case.chat, ("invite_users",))
    case.schedule_post()
    yield
    assert case.wait_for_outcome(state="refused")["reason"] in case.page() and case.is_in_today("post_refused")
    case.assert_notified(f"post_refused/{case.channel}/%")
    yield
    set_rights(case.school, case.chat)
    case.press("retry")
    yield
    sent = case.wait_for_outcome(state="sent", decisions=[])
    assert len(case.messages()) == 1 and not case.is_in_today("post_refused")
    path = f"/v1/posts/{case.post}/placements/{sent['placement_id']}/decisions"
    case.world.gateway("POST", path, {"decision": "retry"}, expect=(412,))
    assert case.world.gateway("POST", path, {"decision": "again"}, expect=(400,))["field"] == "decision"


def drop_response(case, before_search=lambda: None, **post):
    """Two steps. The sandbox drops the response to one post of this channel."""
    case.world.control(
        "POST",
        "/faults",
        {"target": "telegram", "path": "/sendMessage", "body_has": str(case.chat), "kind": "drop_after", "count": 1},
    )
    case.schedule_post(**post)
    yield
    eventually(
        240,
        "the response is lost",
        lambda: case.world.sql(
            "select 1 from telegram.channel_posts join posts.placements using (placement_id)"
            " where post_id = %s and (is_interrupted or call_number > 0 and method is distinct from 'sendMessage')",
            case.post,
        ),
    )
    before_search()
    case.world.sql(
        "update telegram.channel_posts set due_at = now() where channel_id = %s and method = 'sendMessage'",
        case.channel,
    )
    yield


def lost_post_is_found(case, **post):
    def overtake():
        """A call that began before the lost one reaches Telegram after it."""
        case.world.sql(
            "insert into telegram.channel_posts (placement_id, channel_id, bot, revision, attempt, body, link, is_withdrawn, state, chat_id,"
            " message_id, sent_at) select gen_random_uuid(), channel_id, bot, 1, 1, '{}', '', false, 'sent', chat_id, %s, min(sent_at)"
            " from telegram.channel_posts where channel_id = %s group by channel_id, bot, chat_id",
            post_as_owner(case.school, case.chat, "Пост автора"),
            case.channel,
        )

    case.schedule_post()
    yield
    case.wait_for_outcome(state="sent")
    post_as_owner(case.school, case.chat, "Пост автора")
    yield from drop_response(case, overtake, **post)
    assert (
        case.wait_for_outcome(state="sent")["url"].endswith(f"/{case.messages()[1]['message_id']}")
        and len(case.messages()) == 2
    )
    assert "Пост автора" in [m.get("text") for m in chat_of(case.school, case.chat)["messages"]]
    assert not [m for m in case.owner.messages() if re.search("Пост автора|Малая группа", m["text"])]


def lost_plain_post_is_found(case):
    """A plain post has no button by which the search for a lost post could recognise it."""
    yield from lost_post_is_found(case, subject=("none", ""), text="**Пост** автора: a < b\n```\n\tc & d\n```")


def first_post_is_unconfirmed(case):
    yield
    yield from drop_response(case)
    case.wait_for_outcome(state="unconfirmed", decisions=["mark_published", "retry"])
    case.assert_notified(f"post_unconfirmed/{case.post}/%")
    assert "Пост есть в канале?" in case.page() and case.is_in_today("post_unconfirmed")
    case.press("mark_published")
    case.wait_for_outcome(state="sent", reason="unknown_message")
    assert len(case.messages()) == 1 and not case.is_in_today("post_unconfirmed")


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
    lost_response_cases = [name for name in selected if SCENARIOS[name] in LOST_RESPONSE_CASES]
    cases = [name for name in selected if name not in lost_response_cases]

    def step(names):
        for name in names:
            try:
                next(running[name])
            except Exception as ending:
                endings.setdefault(name, ending)

    step(lost_response_cases + cases)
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
    step(lost_response_cases)
    step(lost_response_cases)
    step(cases)
    step(cases + lost_response_cases)
    step(cases + lost_response_cases)
    return endings


@pytest.mark.parametrize("name", SCENARIOS)
def test_sending(endings, name):
    assert name in endings, "the scenario has more steps than were run"
    if not isinstance(endings[name], StopIteration):
        raise endings[name]
