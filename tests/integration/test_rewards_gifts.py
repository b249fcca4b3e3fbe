"""1,000 people get a gift each (GIFTS names fewer, SEED another run), through rewards, two instances of the bot and
the simulated Telegram. Most calls drop before, after or long after paying, and the three processes are killed in
turn. Anyone who got nothing is sent the gift again. In the end Stars spent = gifts received = purchases done; a
paid call was settled within 60 s, an unpaid one not before 15 minutes (the test moves those rows' times). Then: a
price that changes during the call is booked as paid, a rule whose call is unknown stops within 5 s, and rewards
knows a new gift within a second of the poll."""
import contextlib
import http.client
import os
import random
import time
import uuid

import pytest

from support.gifts import GIFT, OPEN, PRICE, SETTINGS, GiftScenario
from support.world import Failed, World, eventually, wait

pytestmark = [pytest.mark.long("rewards"), pytest.mark.optimised, pytest.mark.timeout(45 * 60)]

GIFTS, SEED = int(os.environ.get("GIFTS", 1000)), int(os.environ.get("SEED", random.randrange(1 << 30)))
LATE_SECONDS, BACKDATED_BY = 12, "14 min 40 s"  # so a late payment comes 8 s before its call would count as not done
FAULTS = [
    {"kind": "latency", "share": 1, "millis": 20},
    {"kind": "status_429", "share": 0.01},
    {"kind": "drop", "share": 0.25},
    {"kind": "drop_after", "share": 0.33},
    {"kind": "drop_late", "share": 0.5, "millis": 1000 * LATE_SECONDS},
    {"kind": "bad_gateway_html", "share": 0.2, "effect": True},
]
PROCESSES = ("rewards", "telegram-bot", "second-bot")
POLL_SECONDS = 0.5


@pytest.fixture
def world():
    settings = {**SETTINGS, "telegram-bot": {**SETTINGS["telegram-bot"], "GIFTS_POLL_SECONDS": str(POLL_SECONDS)}}
    with World("rewards_gifts", extra_env=settings) as world:
        yield world


@pytest.fixture
def gift_scenario(world):
    gift_scenario = GiftScenario(world)
    world.start("telegram-bot", "second-bot")
    return gift_scenario


def test_each_gift_is_paid_once_despite_faults_and_kills(world, gift_scenario):
    gift_scenario.add_graduates(GIFTS)
    rng = random.Random(SEED)
    for fault in FAULTS:
        world.control("POST", "/faults", {"target": "telegram", "path": "/sendGift", "seed": SEED, **fault})
    deadline, next_kill = time.monotonic() + 300 + 2 * GIFTS, 0
    while not gift_scenario.is_settled():
        assert (
            time.monotonic() <= deadline
        ), f"not settled (SEED={SEED}): {world.sql('select state, count(*) from telegram.gift_calls group by 1')}"
        if gift_scenario.count("rewards.gift_purchases", "state = 'requested'") < 50:
            with contextlib.suppress(Failed, OSError, http.client.HTTPException):  # rewards may be down
                gift_scenario.give()
        if time.monotonic() > next_kill and gift_scenario.count(
            "telegram.gift_calls", "state in ('waiting', 'requested')"
        ):
            world.kill_and_restart(PROCESSES[world.kills % len(PROCESSES)])
            next_kill = time.monotonic() + rng.uniform(2, 6)
        world.sql(
            "update telegram.gift_calls set requested_at = requested_at - %s::interval"
            " where state = 'unknown' and requested_at > now() - interval '10 min'",
            BACKDATED_BY,
        )
        wait(0.2)
    for process in PROCESSES:
        world.wait_ready(process)
    hits = {
        rule["kind"]: rule["hits"]
        for rule in world.control("DELETE", "/faults")["removed"]
        if rule["kind"] != "latency"
    }
    spent = gift_scenario.assert_paid_once()
    elapsed = "extract(epoch from settled_at - requested_at)"
    (slowest_paid,) = world.sql(
        f"select max({elapsed} - case when {elapsed} > 600 then extract(epoch from %s::interval) else 0 end)"
        " from telegram.gift_calls where state = 'done'",
        BACKDATED_BY,
    )[0]
    unpaid_count, soonest_unpaid = world.sql(
        f"select count(*), min({elapsed}) from telegram.gift_calls where state = 'not_completed'"
    )[0]
    print(
        f"{GIFTS} gifts received = done = {spent} Stars, after {world.kills} kills and these faults (SEED={SEED}):"
        f" {hits}\n"
        f"paid calls were settled within {slowest_paid:.1f} s; {unpaid_count} unpaid ones after {soonest_unpaid or 0:.0f} s or more",
        flush=True,
    )
    assert slowest_paid <= 60
    assert unpaid_count
    assert soonest_unpaid >= 900


def test_price_change_during_the_call_is_booked(world, gift_scenario):
    world.control("PUT", f"/telegram/gifts/{GIFT}", {"stars_at_purchase": 20})
    gift_scenario.add_graduates(1)
    gift_scenario.give()
    eventually(
        60,
        "the purchase has the price that was paid",
        lambda: gift_scenario.count("rewards.gift_purchases", "state = 'done' and stars = 20"),
    )
    world.control("PUT", f"/telegram/gifts/{GIFT}", {"stars": PRICE})


def test_rule_stops_after_a_call_with_unknown_outcome(world, gift_scenario):
    author, rule = world.gateway("POST", "/v1/users", {"email": "author@example.org"})["id"], str(uuid.uuid4())
    world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": 5})
    limits = {
        "occasion": "certificate",
        "gift_id": GIFT,
        "min_price_stars": PRICE,
        "max_price_stars": PRICE,
        "max_stars_per_day": 500,
        "max_total_stars": 500,
    }
    world.gateway("PUT", f"/v1/gifts/rules/{rule}", limits)
    world.control("POST", "/faults", {"target": "telegram", "path": "/sendGift", "kind": "drop_after", "share": 1})
    gift_scenario.add_graduates(20)
    world.sql("update rewards.gift_rules set requires_approval = false, author_id = %s", author)
    world.control("PUT", "/telegram/gifts/1", {})  # a change of the list wakes the planner
    eventually(90, "the rule stops", lambda: gift_scenario.count("rewards.gift_rules", "stop_reason = 'unknown'"))
    eventually(60, "its call is settled", lambda: not gift_scenario.count("rewards.gift_purchases", f"state in {OPEN}"))
    elapsed, calls = world.sql(
        "select extract(epoch from max(r.updated_at) - min(c.requested_at)), count(*) from rewards.gift_rules r"
        " join rewards.gift_purchases p using (rule_id) join telegram.gift_calls c using (purchase_id)"
    )[0]
    print(
        f"a rule with 20 waiting students stopped {elapsed:.2f} s after its first call, after {calls} calls", flush=True
    )
    assert elapsed <= 5
    assert calls == 1


def test_new_gift_is_noticed_within_a_second(world, gift_scenario):
    eventually(90, "rewards knows the first list", lambda: gift_scenario.count("rewards.gift_catalog_changes", "true"))
    elapsed = []
    for gift in range(2, 12):
        world.control("PUT", f"/telegram/gifts/{gift}", {})
        started_at = time.monotonic()
        eventually(
            90,
            "rewards knows the gift",
            lambda: world.sql("select 1 from rewards.gift_catalog_changes where gift_id = %s and is_new", str(gift)),
            0.02,
        )
        elapsed.append(time.monotonic() - started_at)
    print(
        f"with a poll each {POLL_SECONDS} s, rewards knew each of ten new gifts within {max(elapsed):.2f} s of its release"
    )
    assert max(elapsed) <= 1 + POLL_SECONDS, "the goal is a second after the poll"
