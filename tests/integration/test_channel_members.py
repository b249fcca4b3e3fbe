"""300 buyers request to join a channel, and two thirds then lose access by expiry or revocation. Meanwhile two
instances of the bot are killed alternately, and Telegram loses responses and returns 429. Members match
entitlements, no ban is left, and each person is notified once. The first third asks before any kill, and half of
those are admitted within 5 s. All are admitted within 30 s (after a kill of the polling instance no update comes
for 12 s), and removed within a minute. PEOPLE sets another size. A build with sanitizers prints the times and
does not check them."""
import os
import statistics
import threading
import time

import pytest

from support import channels as tg
from support.background import in_background
from support.private_channel import PrivateChannel
from support.programs import is_sanitized
from support.school import School
from support.world import World, eventually, wait

pytestmark = [pytest.mark.long("posts"), pytest.mark.optimised, pytest.mark.timeout(20 * 60)]

PEOPLE = int(os.environ.get("PEOPLE", 300))
INSTANCES = ("telegram-bot", "telegram-bot-2")
METHODS = ("approveChatJoinRequest", "getChatMember", "banChatMember", "unbanChatMember")
FAULTS = (
    {"kind": "drop_after", "share": 0.05},
    {"kind": "drop", "share": 0.03},
    {"kind": "status_429", "share": 0.005, "retry_after": 1},
    {"kind": "latency", "share": 1, "millis": 30},
)


def add_buyer(club, number):
    email = f"buyer-{number}@example.org"
    phone = tg.link_telegram(club.school, club.world.gateway("POST", "/v1/users", {"email": email, "locale": "en"}))
    phone.order = club.give(email)
    return phone


def measure_sync_latency(club, phones, action, is_inside, kills=4):
    """Performs the action for 20 people a second while the instances are killed. Returns the seconds until Telegram
    showed each change."""
    started_at, elapsed, is_over = {}, {}, threading.Event()

    def kill():
        for turn in range(kills):
            if not is_over.wait(2.5):
                club.world.kill_and_restart(INSTANCES[turn % 2])

    def poll():
        inside = tg.members_of(club.school, club.chat)
        elapsed.update(
            {
                telegram_id: time.monotonic() - at
                for telegram_id, at in started_at.items()
                if telegram_id not in elapsed and (telegram_id in inside) == is_inside
            }
        )
        return len(elapsed) == len(phones)

    killer = in_background(kill)
    try:
        for phone in phones:
            action(phone)
            started_at[phone.id] = time.monotonic()
            if len(started_at) % 5 == 0:
                poll()
                wait(0.25)
        eventually(600, "Telegram shows every change", poll, 0.2)
    finally:
        is_over.set()
        killer.result(60)
    return sorted(elapsed.values())


def test_members_match_entitlements_despite_kills():
    with World("posts_members") as world:
        school = School(world, daemons=("billing", "telegram-bot"))
        world.start("telegram-bot", INSTANCES[1], APP_URL=world.gateway_url)
        club = PrivateChannel(school)
        owner = tg.members_of(school, club.chat)
        phones = [add_buyer(club, number) for number in range(PEOPLE)]
        eventually(120, "the channel has a link", club.link)
        for seed, (method, fault) in enumerate((method, fault) for method in METHODS for fault in FAULTS):
            world.control("POST", "/faults", {"target": "telegram", "path": f"/{method}", "seed": seed, **fault})

        staying, leaving = phones[: PEOPLE // 3], phones[PEOPLE // 3 :]
        baseline, admitted = measure_sync_latency(
            club, staying, club.ask, is_inside=True, kills=0
        ), measure_sync_latency(club, leaving, club.ask, is_inside=True)
        removed = measure_sync_latency(
            club,
            leaving,
            lambda phone: club.expire_orders([phone.order]) if phone.id % 2 else club.revoke_order(phone.order),
            is_inside=False,
        )
        eventually(
            600,
            "the bot has nothing left to do",
            lambda: not world.sql("select from telegram.channel_members where due_at is not null or is_being_removed")
            and all(any("were removed" in m["text"] for m in phone.messages()) for phone in leaving),
            0.5,
        )
        hits = sum(f["hits"] for f in world.control("DELETE", "/faults")["removed"] if f["kind"] != "latency")
        for label, seconds in (
            ("admitted without kills", baseline),
            ("admitted under kills", admitted),
            ("removed", removed),
        ):
            print(
                f"{len(seconds)} {label}: median {statistics.median(seconds):.1f} s,"
                f" p95 {seconds[len(seconds) * 95 // 100]:.1f} s, most {seconds[-1]:.1f} s"
            )
        print(f"{hits} calls were lost or refused")

        assert tg.members_of(school, club.chat) == owner | {
            phone.id for phone in staying
        } and not tg.pending_join_requests(school, club.chat), "the members differ from the entitlements"
        banned = [m for m in tg.chat_of(school, club.chat)["members"] if m["status"] == "kicked"]
        assert not banned, f"{len(banned)} bans are left"
        # The ledger repeats a notification whose response a kill has cut off, so the notifications are counted there.
        rows = world.sql(
            "select count(*), count(distinct user_id) from telegram.notification_requests where deduplication_key like 'channel/%'"
        )
        assert (
            rows == [(len(leaving), len(leaving))] and hits
        ), f"{len(leaving)} people were removed; notifications and their recipients: {rows}"
        if not is_sanitized("telegram-bot"):
            assert (
                statistics.median(baseline) <= 5 and max(baseline + admitted) <= 30 and removed[-1] <= 60
            ), "the bot is too slow"
        world.assert_no_crashes()
