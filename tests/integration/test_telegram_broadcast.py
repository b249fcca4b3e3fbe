"""An author writes to all students. One in twenty has blocked the bot, Telegram responds with 429 now and then, and
telegram-bot is killed on the way. Everything runs 20 times faster than at Telegram."""
import time
from collections import Counter

import pytest
from support.phone import OFFSET, Phone, start_broadcast, insert_enrollments, link_account
from support.world import COURSE, eventually, wait

IN_FLIGHT = 96  # the most messages that one daemon has in flight; their outcome is unknown after a kill
SPEEDUP, MESSAGE = 20, "Tomorrow at ten we meet live."
LIMITS = {"TELEGRAM_MESSAGES_PER_SECOND": str(30 * SPEEDUP), "TELEGRAM_CHAT_MESSAGES_PER_SECOND": str(SPEEDUP)}


@pytest.mark.parametrize(
    "count", [2000, pytest.param(50_000, marks=[pytest.mark.long("telegram"), pytest.mark.optimised])]
)
def test_a_broadcast_reaches_everybody_once_within_the_rate_limits(world, count):
    world.start("sandbox")
    world.start("web-gateway")
    world.start("telegram-bot", **LIMITS)
    world.control("PUT", "/settings", {"telegram_time_scale": SPEEDUP})
    students = world.control("POST", "/students", {"count": count + 1})["students"]
    people = [s["user"] + OFFSET for s in students]
    author, readers = Phone(world, people[0]), people[1:]
    world.gateway(
        "PUT", f"/v1/courses/{COURSE}", {"title": "Sample", "stepik_client_id": "c", "stepik_client_secret": "s"}
    )
    author_id = world.gateway(
        "POST", "/v1/users", {"email": students[0]["email"], "stepik_user_id": students[0]["user"]}
    )["id"]
    link_account(world, students[0]["user"], author_id)
    world.gateway("PUT", f"/v1/users/{author_id}/roles", {"role": "author", "course_id": COURSE})
    insert_enrollments(world, [s["user"] for s in students[1:]])

    world.control("POST", "/telegram/send-many", {"users": readers, "text": "/stopped"})
    eventually(
        600 + count / 100,
        "everybody has talked with the bot",
        lambda: world.sql("select count(*) from telegram.messages where state = 'sent'")[0][0] >= count,
    )
    blocked = readers[::20]
    for person in blocked:
        world.control("POST", "/telegram/block", {"user": person})
    world.control("DELETE", "/telegram/ledger")
    world.control(
        "POST",
        "/faults",
        {"target": "telegram", "path": "/sendMessage", "kind": "status_429", "share": 0.005, "retry_after": 1},
    )

    started_at = time.monotonic()
    start_broadcast(world, author, MESSAGE)
    for _ in range(3):
        wait(1)
        world.kill_and_restart("telegram-bot")
    eventually(
        600 + count / 50,
        "the broadcast is over",
        lambda: world.sql("select 1 from telegram.broadcasts where state = 'done'"),
    )
    elapsed = time.monotonic() - started_at
    unconfirmed = check_deliveries(world, readers, blocked)
    world.assert_no_crashes()
    print(
        f"{count - len(blocked)} of {count} people in {elapsed:.0f} s, nobody twice, {world.kills} kills; {unconfirmed} unconfirmed"
    )


def check_deliveries(world, readers, blocked):
    readers = set(readers)
    ledger = world.control("GET", "/telegram/ledger")
    received = Counter(
        e["chat"] for e in ledger["entries"] if e["action"] == "sent" and MESSAGE in e["text"] and e["chat"] in readers
    )
    unconfirmed = {
        chat
        for chat, in world.sql(
            "select chat_id from telegram.messages where priority = 2 and unconfirmed_at is not null"  # 2: broadcast
        )
    }
    twice = [chat for chat, n in received.items() if n > 1]
    lost = readers - set(blocked) - set(received) - unconfirmed
    assert (
        not twice and not lost
    ), f"twice for {len(twice)} people, e.g. {twice[:3]}; not at all for {len(lost)}, e.g. {sorted(lost)[:3]}"
    assert (
        len(unconfirmed) <= world.kills * IN_FLIGHT
    ), f"{len(unconfirmed)} messages are unconfirmed: more than the kills explain"
    assert not ledger["refused"], f"Telegram refused {ledger['refused']} messages: the limits were not kept"
    return len(unconfirmed)
