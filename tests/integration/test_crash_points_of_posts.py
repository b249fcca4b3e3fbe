"""Every crash point of a post's life, before and after each socket call of publisher and of telegram-bot: a post
goes out, and the price in the post before it changes. Each post appears in the channel once, with the new price.
CRASH_STRIDE=10 takes every tenth."""

import pytest

from support.box_office import seller
from support.channels import connect_channel, posts_in, set_limits, new_telegram_user
from support.crash_points import STRIDE, CrashRun, run_crash_points
from support.scheduled_posts import count_missed_and_duplicated, schedule_posts, put_product
from support.publisher import posting_school
from support.world import eventually

pytestmark = [pytest.mark.timeout(75 * 60), pytest.mark.modules("publisher")]


class PostCrashRun(CrashRun):
    product = crashing_daemon = None

    def run(self, shares):
        self.world.extra_env = {"TELEGRAM_CHAT_MESSAGES_PER_SECOND": "0", "TELEGRAM_GROUP_MESSAGES_PER_MINUTE": "0"}
        with self.world as world:
            self.school = school = posting_school(world)
            set_limits(school, per_second=0, per_minute=0)
            seller(school)
            owner = new_telegram_user(school)
            owner.send("/start")
            self.chat, self.channel = connect_channel(school, owner)
            self.start_operation()  # a channel's first post can't be searched for
            eventually(300, "the first post is out", self.settled)
            tried = [self.points(*share) for share in shares]
            eventually(300, "the last post is out", self.settled)
            old = [
                message for message in posts_in(school, self.chat)[:-1] if "700" not in message["text"].split("http")[0]
            ]
            assert count_missed_and_duplicated(school, [self.chat]) == (0, 0), "missed and duplicated posts"
            assert not old, "posts with the old price"
            world.assert_no_dead_letters()
        return tried

    def start(self, daemon, at):
        # Expires the killed daemon's claims, so that the test does not wait for them.
        self.world.sql(
            f"update {'posts' if daemon == 'publisher' else 'telegram'}.outbox set claimed_until = now()"
            " where claimed_until is not null"
        )
        if daemon == "telegram-bot":
            self.world.sql(
                "update telegram.channel_posts set due_at = now() + interval '1 second' where method is not null"
            )
        self.crashing_daemon = daemon
        return super().start(daemon, at)

    def start_operation(self):
        # Stops the automatic updates of posts that have the new price. With more such products, publisher would check
        # each less often, and the idle calls during that wait would count as crash points.
        self.world.sql(
            "update posts.placements set auto_update_until = null where latest_subject_facts #>> '{prices,RUB}' = '70000'"
        )
        if self.product:
            put_product(self.school, self.product, "700")
        self.product = put_product(self.school)
        self.post = schedule_posts(self.school, self.product, [self.channel])
        if self.crashing_daemon == "telegram-bot":
            self.world.kill_and_restart("publisher")  # its first tick comes at once

    def settled(self):
        return not self.world.sql(
            "select 1 from posts.placements where state <> 'sent' or is_pending"
            " or post_id <> %s and latest_subject_facts #>> '{prices,RUB}' <> '70000'",
            self.post,
        )


@pytest.mark.parametrize(
    "when", [pytest.param(when, marks=pytest.mark.long(f"crash posts-{when}")) for when in ("before", "after")]
)
def test_post_is_published_once_and_edited(when):
    assert run_crash_points(when, ("telegram-bot", 1, STRIDE), ("publisher", 1, STRIDE), run=PostCrashRun) > 0
