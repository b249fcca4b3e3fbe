"""1,000 posts for one minute over 10 channels with Telegram's limits, while two publishers and telegram-bot are
killed with -9 and responses get lost: none is missed, none duplicated, and the last is late by no more than the
channel's limit + 5 s. Then a price changes, and each channel's post about it is edited within a minute. Each
channel has had one post before: without it, a lost post is a question to the author. Takes 7 minutes; POSTS sets
another size. A build with sanitizers prints the times and does not check them."""
import os
import random
import time

import pytest

from support.box_office import seller
from support.channels import connect_channel, post_as_owner, posts_in, new_telegram_user
from support.scheduled_posts import count_missed_and_duplicated, schedule_posts, put_product
from support.programs import is_sanitized
from support.publisher import posting_school
from support.world import World, eventually, wait

pytestmark = [pytest.mark.long("posts"), pytest.mark.optimised, pytest.mark.timeout(25 * 60)]

CHANNELS, PER_MINUTE = 10, 20
PUBLISHERS = ("publisher", "publisher-2")
POSTS_PER_CHANNEL = int(os.environ.get("POSTS", 1000)) // CHANNELS


def count_unsent(world):
    return world.sql("select count(*) from posts.placements where state <> 'sent'")[0][0]


def send_burst(school, chats, channel_ids):
    """Returns by how many seconds the last post was late."""
    world, product, rng = school.world, put_product(school), random.Random(37)
    world.control(
        "POST", "/faults", {"target": "telegram", "path": "/sendMessage", "kind": "drop_after", "share": 0.03}
    )
    for channel_id in channel_ids:
        schedule_posts(school, product, [channel_id], in_seconds=3600, count=POSTS_PER_CHANNEL)
    world.sql("update posts.posts set send_at = now() + interval '6 seconds' where state = 'approved'")
    wait(6)
    limit = time.monotonic() + POSTS_PER_CHANNEL * 60 / PER_MINUTE + 600
    while count_unsent(world):
        assert time.monotonic() <= limit and not world.sql(
            "select 1 from posts.placements where state not in ('waiting', 'requested', 'sent')"
        ), f"not all posts go out: {world.sql('select state, reason, count(*) from posts.placements group by 1, 2')}"
        if world.sql("select 1 from posts.posts where state = 'approved'") or rng.random() < 0.3:
            world.kill_and_restart(rng.choice(PUBLISHERS))
        if world.sql("select 1 from telegram.channel_posts where state = 'waiting'"):
            # A slow response makes the kill hit calls in flight.
            world.control(
                "POST",
                "/faults",
                {"target": "telegram", "path": "/sendMessage", "kind": "timeout_after", "count": 3, "millis": 3000},
            )
            wait(rng.uniform(0.5, 1.5))
            world.kill_and_restart("telegram-bot")
        post_as_owner(school, rng.choice(chats), "A post of the author")
        for daemon in (*PUBLISHERS, "telegram-bot"):
            world.wait_ready(daemon)
        wait(rng.uniform(4, 10))
    world.control("DELETE", "/faults")
    due = world.sql("select extract(epoch from max(send_at))::float from posts.posts")[0][0]
    # Telegram's dates are whole seconds
    return max(message["date"] for chat in chats for message in posts_in(school, chat)) + 1 - due


def time_to_edit(school, chats, product):
    started_at = time.monotonic()
    put_product(school, product, "700")
    eventually(
        600,
        "the new price is out",
        lambda: all("700" in posts_in(school, chat)[0]["text"].split("http")[0] for chat in chats),
        every=0.5,
    )
    return time.monotonic() - started_at


def test_posts_are_sent_once_and_on_time_despite_kills():
    with World("posts_sending") as world:
        school = posting_school(world)
        world.start("publisher", PUBLISHERS[1], **world.started["publisher"][1])
        seller(school)
        owner = new_telegram_user(school)
        owner.send("/start")
        chats, channel_ids = zip(*(connect_channel(school, owner) for _ in range(CHANNELS)))
        product = put_product(school)
        schedule_posts(school, product, channel_ids)
        eventually(120, "each channel has its first post", lambda: not count_unsent(world))
        wait(55)  # with the 6 s before the rush, the first posts leave Telegram's minute
        late, allowed = send_burst(school, chats, channel_ids), POSTS_PER_CHANNEL * 60 / PER_MINUTE + 5
        missed, doubled = count_missed_and_duplicated(school, chats)
        searched = world.sql("select count(*) from telegram.channel_posts where call_number > 1")[0][0]
        print(
            f"{POSTS_PER_CHANNEL * CHANNELS} posts in {CHANNELS} channels, {world.kills} kills,"
            f" {searched} posts without a response: {missed} missed, {doubled} doubled"
        )
        print(f"the last post was {late:.0f} s late; the channel's limit + 5 s is {allowed:.0f} s")
        edit = time_to_edit(school, chats, product)
        print(f"from a new price to the edit in all channels, right after the rush: {edit:.0f} s", flush=True)
        world.assert_no_crashes()
        assert not missed
        assert not doubled
        if not is_sanitized("publisher"):
            assert late <= allowed
            assert edit <= 60
