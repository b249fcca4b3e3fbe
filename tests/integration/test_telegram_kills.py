"""telegram-bot is killed repeatedly while 2,000 messages come in and 500 videos unlock, and a part of Telegram's
responses gets lost. Every message is answered once and every unlocked video announced once; where something came
twice, the ledger marks the outcome as unknown, and it does not come a third time."""
import os
import random
from collections import Counter

import pytest

from support.phone import OFFSET, link_account
from support.world import World, eventually, wait

pytestmark = [pytest.mark.long("telegram"), pytest.mark.timeout(20 * 60)]

STUDENTS, ROUNDS, KILLS, SPEEDUP = 500, 4, 6, 20


def test_each_message_is_delivered_once_despite_kills():
    seed = int(os.environ.get("FAULT_SEED", random.randrange(1 << 30)))
    print(f"FAULT_SEED={seed}", flush=True)
    rng = random.Random(seed)
    limits = {"TELEGRAM_MESSAGES_PER_SECOND": str(30 * SPEEDUP), "TELEGRAM_CHAT_MESSAGES_PER_SECOND": str(SPEEDUP)}
    with World("telegram_kills", extra_env={"telegram-bot": limits}) as world:
        world.start_all()
        world.control("PUT", "/settings", {"telegram_time_scale": SPEEDUP})
        lessons = [l for l, steps in world.connect_course() if steps > 0]
        world.attach_videos(lessons[:1])
        students = world.control("POST", "/students", {"count": STUDENTS})["students"]
        people = [s["user"] + OFFSET for s in students]
        for s in students:
            user_id = world.gateway("POST", "/v1/users", {"email": s["email"], "stepik_user_id": s["user"]})["id"]
            link_account(world, s["user"], user_id)
        eventually(
            60,
            "everybody is a student of the course",
            lambda: world.sql("select count(*) from learning.v_enrollments")[0][0] >= STUDENTS,
        )

        world.start("telegram-bot")
        world.control("POST", "/telegram/send-many", {"users": people, "text": "/help"})
        eventually(120, "everybody has a response", lambda: count_replies(world) >= STUDENTS)
        world.control("POST", "/faults", {"target": "telegram", "kind": "drop_after", "share": 0.05, "seed": seed})
        world.control("POST", "/faults", {"target": "telegram", "kind": "status_500", "share": 0.05, "seed": seed})
        world.control("POST", "/pass-many", {"users": [s["user"] for s in students], "lessons": lessons[:1]})
        for _ in range(ROUNDS):
            world.control("POST", "/telegram/send-many", {"users": people, "text": "/help"})
        for _ in range(KILLS):
            wait(rng.uniform(0.5, 4))
            world.kill_and_restart("telegram-bot")
        world.wait_ready("telegram-bot")

        eventually(240, "every message is answered", lambda: count_replies(world) == STUDENTS * (ROUNDS + 1))
        eventually(240, "every video is announced", lambda: count_notifications(world) == STUDENTS)
        eventually(
            60,
            "nothing waits to be sent",
            lambda: not world.sql("select 1 from telegram.messages where state in ('waiting', 'sending') limit 1"),
        )
        world.control("DELETE", "/faults")
        check_against_telegram(world)
        world.assert_no_crashes()
        unconfirmed = world.sql("select count(*) from telegram.messages where unconfirmed_at is not null")[0][0]
        print(
            f"{STUDENTS * (ROUNDS + 1)} answers, {STUDENTS} notifications, {world.kills} kills;"
            f" {unconfirmed} messages are unconfirmed"
        )


def count_replies(world):
    """Priority 0 is message_priority::reply."""
    replies = "select count(*) from telegram.messages where state in ('sent', 'unconfirmed') and priority = 0"
    return world.sql(replies)[0][0]


def count_notifications(world):
    return world.sql(
        "select count(*) from telegram.notifications where notified_at is not null or (state = 'failed'"
        " and unconfirmed_at is not null)"
    )[0][0]


def check_against_telegram(world):
    """The delivered messages match the ledger, and duplicates are marked in it."""
    recorded = dict(world.sql("select chat_id, count(*) from telegram.messages where state = 'sent' group by 1"))
    unconfirmed = {
        chat for chat, in world.sql("select chat_id from telegram.messages where unconfirmed_at is not null")
    }
    ledger = world.control("GET", "/telegram/ledger")
    delivered = Counter(e["chat"] for e in ledger["entries"] if e["action"] == "sent")
    queued = dict(world.sql("select chat_id, count(*) from telegram.messages group by 1"))
    tripled = [chat for chat in delivered if delivered[chat] > 2 * queued[chat]]
    assert not tripled, f"something came a third time in {len(tripled)} chats, e.g. {tripled[:3]}"
    lost = [chat for chat in recorded if delivered[chat] < recorded[chat]]
    doubled = [chat for chat in recorded if delivered[chat] > recorded[chat] and chat not in unconfirmed]
    assert (
        not lost and not doubled
    ), f"lost in {len(lost)} chats, e.g. {lost[:3]}; twice without a mark in {len(doubled)}, e.g. {doubled[:3]}"
    assert not ledger["refused"], f"Telegram refused {ledger['refused']} messages: the limits were not kept"
