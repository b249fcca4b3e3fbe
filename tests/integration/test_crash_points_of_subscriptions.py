"""Every crash point of a student's move from a group, of an address trial, and of a free lesson's buyer:
boomstream-grant dies before and after each socket call. CRASH_STRIDE=10 takes every tenth."""

import pytest

from support.crash_points import STRIDE, CrashRun, run_crash_points
from support.subscriptions import (
    expire_claims,
    has_finished_trial,
    live_buyers,
    pass_lessons,
    plays,
)
from support.world import COURSE

pytestmark = pytest.mark.long("crash subscriptions")


class SubscriptionCrashRun(CrashRun):
    def run(self, shares):
        with self.world as world:
            world.start_all()
            self.lessons = [lesson for lesson, steps in world.connect_course() if steps > 0][:2]
            self.prepare()
            world.stop("stepik-sync")
            tried = [self.points(*share) for share in shares]
            self.assert_once()
            world.assert_no_dead_letters()
            world.assert_no_crashes()
        return tried

    def start(self, daemon, at):
        expire_claims(self.world)
        return super().start(daemon, at)


class GroupMoveCrashRun(SubscriptionCrashRun):
    """A student's lesson has two videos, so a grant needs two buyers. They move out of a group and back, in turn."""

    def prepare(self):
        self.place_videos("SBXGROUP")
        pass_lessons(self.world, self.lessons[:1])

    def place_videos(self, subscription):
        self.subscription = subscription
        parts = [
            {"part": n, "boom_media": f"V{lesson}", "subscription_code": subscription}
            for n, lesson in enumerate(self.lessons, 1)
        ]
        self.world.gateway("PUT", f"/v1/courses/{COURSE}/lessons/{self.lessons[0]}/media", {"parts": parts})

    def start_operation(self):
        self.place_videos("SBXVIDEO" if self.subscription == "SBXGROUP" else "SBXGROUP")

    def settled(self):
        world = self.world
        assert world.sql("select from access.v_grants where cardinality(videos) = 2"), "the move has closed a video"
        expected = [self.subscription] * (1 if self.subscription == "SBXGROUP" else 2)
        known = [code for code, in world.sql("select subscription_code from access.buyers where state <> 'gone'")]
        return known == expected == [buyer["subscription"] for buyer in world.buyers() if buyer["live"]]

    def assert_once(self):
        codes = [buyer["hash"] for buyer in live_buyers(self.world, self.subscription)]
        assert [sum(plays(self.world, lesson, code) for code in codes) for lesson in self.lessons] == [1, 1]
        assert not self.world.sql("select from accounts.v_event_log where event->>'type' = 'grant_revoked'")


class TrialAndVisitorsCrashRun(SubscriptionCrashRun):
    """The author names a new subscription for students, and another for visitors."""

    def prepare(self):
        rows = [{"lesson_id": lesson, "part": 1, "boom_media": f"V{lesson}"} for lesson in self.lessons]
        self.world.gateway("POST", f"/v1/courses/{COURSE}/media", {"rows": rows})

    def start_operation(self):
        world, course = self.world, f"/v1/courses/{COURSE}"
        self.for_students, self.for_visitors = f"TRIAL{self.operation_count:03}", f"VISIT{self.operation_count:03}"
        for code, lessons in ((self.for_students, self.lessons), (self.for_visitors, self.lessons[1:])):
            world.control(
                "POST", "/subscriptions", {"code": code, "kind": "single", "media": [f"V{l}" for l in lessons]}
            )
            world.gateway("PUT", f"{course}/subscriptions/{code}", {"kind": "single"})
        world.gateway("PUT", f"{course}/subscription", {"subscription_code": self.for_students})
        free = {"lessons": [{"lesson_id": self.lessons[0]}], "subscription_code": self.for_visitors}
        world.gateway("PUT", f"{course}/free-lessons", free)

    def settled(self):
        """No test buyer is left, and Boomstream has exactly the visitors' codes that we know."""
        world = self.world
        if not has_finished_trial(world, self.for_students):
            return False
        live = {(b["subscription"], b["hash"]) for b in world.control("GET", "/ledger")["buyers"] if b["live"]}
        known = {
            (self.for_visitors, code) for code, in world.sql("select hash from access.visitor_buyers where is_live")
        }
        return bool(known) and live == known

    def assert_once(self):
        ((code,),) = self.world.sql("select hash from access.v_free_videos")
        assert [plays(self.world, lesson, code) for lesson in self.lessons] == [True, False]
        assert all(buyer["created"] == 1 for buyer in self.world.buyers())


@pytest.mark.parametrize("when", ["before", "after"])
@pytest.mark.parametrize("run", [GroupMoveCrashRun, TrialAndVisitorsCrashRun])
def test_no_buyer_is_lost_doubled_or_left_behind(run, when):
    assert run_crash_points(when, ("boomstream-grant", 1, STRIDE), run=run) > 0
