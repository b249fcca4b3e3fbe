"""Crosses the sanctions and quotas of all daemons with the ways to get another account, and searches all tables after
an erasure. Promo codes and gifts have cases in billing_pgtest and rewards_pgtest."""
import random
import types
import uuid

import pytest

from support.box_office import add_person, add_telegram
from support.chat import add_viewer, send_message
from support.stage import add_live_show
from support.traces import find_traces, wait_for_no_traces
from support.world import COURSE, eventually

# name: (SQL that imposes it on {user}, or None if impose_all() uses the API; SQL that has a row while it applies)
SANCTIONS = {
    "exam attempts": (
        "insert into rewards.exam_attempts (attempt_id, exam_id, user_id, questions, pass_percent, ends_at, submitted_at)"
        " values (gen_random_uuid(), '{item}', '{user}', '[]', 50, now(), now())",
        "select where rewards.attempts_left('{item}', '{user}') = 0",
    ),
    "revoked certificate": (
        "insert into rewards.certificates (certificate_id, template_id, user_id, code, state, earned_at, revoked_by)"
        " values (gen_random_uuid(), '{item}', '{user}', '{user}', 'withdrawn', now(), '{item}')",
        "select from rewards.v_goods_ownership where user_id = '{user}' and item_id = '{item}' and is_owned",
    ),
    "chat ban": (
        "insert into stage.bans (course_id, user_id, speaker) values ({course}, '{user}', 1)",
        "select where stage.is_banned('{show}', '{user}')",
    ),
    "channel ban": (
        "insert into telegram.channel_members (channel_id, telegram_id, status, user_id)"
        " values ('{item}', random() * 1e12, 'banned', '{user}')",
        "select where telegram.is_banned_in_other_account(jsonb_populate_record(null::telegram.channel_members,"
        " jsonb_build_object('channel_id', '{item}', 'user_id', '{user}', 'telegram_id', 1)))",
    ),
    "removed guest": (
        "insert into guests.link_guests values (gen_random_uuid(), '{item}', '{user}', 'removed')",
        "select where guests.was_removed('{item}', '{user}')",
    ),
    "free ticket": (None, "select from billing.quantity_limit('{ticket}', '{user}') where max_count = 0"),
}
IDENTITIES = {
    "stepik": "stepik_user_id = {n}, stepik_verified_at = now()",
    "telegram": "telegram_id = {n}, telegram_verified_at = now()",
    "google": "google_sub = {n}",
    "mailbox": "email = 'person{n}+' || id || '@example.org', email_verified_at = now()",
}


def new_number():
    return random.randrange(10**8, 10**9)


def set_identity(world, person, identity, number):
    world.sql(f"update accounts.users set {IDENTITIES[identity].format(n=number)} where id = %s", person.id)


def erase(world, person):
    world.gateway("DELETE", f"/v1/users/{person.id}", {"reason": "asked for it"})


def wait_for_account_hooks(world, person):
    """Waits until the daemons have handled a merge or an erasure. Before that, the old rows would pass the test."""
    tables = ("rewards.exam_attempts", "billing.orders", "telegram.channel_members", "stage.messages")
    rows = " union all ".join(f"select from {table} where user_id = '{person.id}'" for table in tables)
    rows += f" union all select from guests.links where made_by = '{person.id}'"
    eventually(60, "every daemon has handled the account's end", lambda: not world.sql(rows))


@pytest.fixture(scope="module")
def targets(school):
    """A live show, and an exam, a design, a channel and a guest link that share the ID `item`."""
    show, item = add_live_show(school, ticket_types=(("Эфир", "0", None),)), uuid.uuid4()
    school.world.sql(
        f"""insert into rewards.exams (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count, retake_wait_minutes)
            values ('{item}', {COURSE}, 'Exam', 1, 1, 50, 1, 0);
        insert into rewards.certificate_templates (template_id, courses, language, title, text, signer, signer_role)
            values ('{item}', array[{COURSE}], 'en', 'Python', '', '', '');
        insert into telegram.channels (channel_id, bot, chat_id, kind, title) values ('{item}', 'main', -53, 'channel', 'Club');
        insert into guests.links (link_id, course_id, name, usage_limit) values ('{item}', {COURSE}, '', 100)"""
    )
    ids = {"item": item, "course": COURSE, "show": show["show_id"], "ticket": show["ticket_types"][0]["ticket_type_id"]}
    for daemon in ("rewards", "guest-list"):
        school.world.start(daemon, APP_URL=school.world.gateway_url)
    yield types.SimpleNamespace(show=show, ids=ids)
    for daemon in ("rewards", "guest-list"):
        school.world.stop(daemon)
    school.world.sql("delete from telegram.channels where channel_id = %s", str(item))


def impose_all(school, targets):
    """Returns a new person with every sanction."""
    person = add_viewer(school, targets.show)
    assert "message" in send_message(person, targets.show, "спам")
    school.world.sql("update guests.links set made_by = %s where link_id = %s", person.id, str(targets.ids["item"]))
    school.world.sql(";".join(sql for sql, _ in SANCTIONS.values() if sql).format(user=person.id, **targets.ids))
    return person


def sanctions_of(world, targets, person):
    return {name for name, (_, sql) in SANCTIONS.items() if world.sql(sql.format(user=person.id, **targets.ids))}


@pytest.mark.parametrize("way", ["erasure", "unlinking", "merging", "merging and erasure", "alias"])
def test_every_sanction_follows_every_identity(school, targets, way):
    world, old, number = school.world, impose_all(school, targets), new_number()
    identities = ["mailbox"] if way == "alias" else IDENTITIES
    for identity in identities:
        set_identity(world, old, identity, number)
        if way in ("unlinking", "merging"):
            set_identity(world, old, identity, new_number())
    if "merging" in way:
        target = add_person(school)
        world.gateway(
            "POST", f"/v1/users/{target.id}/merge", {"from": old.id, "dry_run": False, "reason": "one person"}
        )
        wait_for_account_hooks(world, old)
        assert sanctions_of(world, targets, target) == set(SANCTIONS)
        old = target
    if "erasure" in way:
        erase(world, old)
        wait_for_account_hooks(world, old)
    for identity in identities:
        new = add_person(school)
        assert sanctions_of(world, targets, new) == set()
        set_identity(world, new, identity, number)
        assert sanctions_of(world, targets, new) == set(SANCTIONS), identity
    if way == "erasure":
        world.sql("update accounts.former_identities set released_at = now() - interval '367 days'")
        assert sanctions_of(world, targets, new) == set()


def test_an_unproved_identity_passes_nothing_on(school, targets):
    world, old, stranger, number = school.world, impose_all(school, targets), add_person(school), new_number()
    typed = "update accounts.users set stepik_user_id = %s, telegram_id = %s where id = %s"
    world.sql(typed, number, number, old.id)
    world.sql(typed, None, None, old.id)
    for identity in ("stepik", "telegram"):
        set_identity(world, stranger, identity, number)
    assert sanctions_of(world, targets, stranger) == set()


@pytest.mark.parametrize("way", ["erasure", "unlinking"])
def test_locked_lessons_expiries_and_blocks_follow_the_person(school, way):
    world, old, reader, number = school.world, add_person(school), add_person(school), new_number()
    lesson = world.lessons()[0][0]
    locked = "select lesson_id from access.v_lesson_decision where user_id = %s and reason = 'locked_manually'"
    set_identity(world, old, "stepik", number)
    world.gateway(
        "POST", "/v1/revocations", {"user": old.id, "course": COURSE, "lesson": lesson, "reason": "shared it"}
    )
    eventually(60, "the lesson is locked", lambda: world.sql(locked, old.id))
    world.sql("insert into accounts.student_expiries values (%s, %s, now())", old.id, COURSE)
    world.sql("insert into accounts.blocked_senders values (%s, %s)", reader.id, f"user/{old.id}")
    if way == "erasure":
        erase(world, old)
    else:
        set_identity(world, old, "stepik", new_number())

    new = world.gateway("POST", "/v1/users", {"email": f"new{number}@example.org", "stepik_user_id": number})["id"]
    eventually(60, "the lesson is locked again", lambda: world.sql(locked, new) == [(lesson,)])
    assert world.sql("select from accounts.student_expiries where user_id = %s", new)
    world.gateway("PUT", f"/v1/users/{new}/roles", {"role": "support"})
    assert world.sql("select from accounts.v_blocked_senders where sender = %s", f"user/{new}")
    world.sql("delete from accounts.user_roles where user_id = %s", new)


def test_erasure_leaves_no_marker_in_any_table(school, targets):
    world, person, helper = (
        school.world,
        add_viewer(school, targets.show, "Markerfirst", "Markerlast"),
        add_person(school),
    )
    world.gateway("PUT", f"/v1/users/{helper.id}/roles", {"role": "admin"})
    phone = add_telegram(school, helper)
    number = send_message(person, targets.show, "Markerchat")["message"]["number"]
    world.gateway("POST", f"/v1/streams/{targets.show['show_id']}/bans", {"number": number})
    person.send("/help/ask", "/help/ask", course="0", text="Markerquestion")
    assert {"accounts.question_messages", "stage.bans"} <= find_traces(world, ["Markerquestion", "Markerfirst"]).keys()
    phone.wait_for_message("Markerfirst", "Markerquestion")
    world.sql("delete from accounts.user_roles where user_id = %s", helper.id)
    markers = ["Markerfirst", "Markerlast", "Markerchat", "Markerquestion", person.email]
    erase(world, person)
    wait_for_no_traces(world, markers)
