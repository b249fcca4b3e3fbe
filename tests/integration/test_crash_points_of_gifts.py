"""Every crash point of one gift, before and after each socket call of rewards and of telegram-bot: the author's
approval, the intent, the call, the response, the transaction. Where nothing was paid the author gives the gift
again. CRASH_STRIDE=10 takes every tenth."""
import contextlib
import http.client

import pytest

from support.crash_points import STRIDE, CrashRun, run_crash_points
from support.gifts import SETTINGS, GiftScenario
from support.world import Failed

pytestmark = [pytest.mark.timeout(75 * 60), pytest.mark.modules("rewards")]


class GiftCrashRun(CrashRun):
    def run(self, shares):
        self.world.extra_env = SETTINGS
        with self.world as world:
            self.gift_scenario = GiftScenario(world)
            tried = [self.points(*share) for share in shares]
            self.gift_scenario.assert_paid_once()
        return tried

    def start(self, daemon, at):
        """A call that the dead bot had begun counts as unpaid after 15 minutes without a transaction: that time has
        passed."""
        if daemon == "telegram-bot":
            self.world.sql(
                "update telegram.gift_calls set requested_at = requested_at - interval '16 min' where state in ('requested',"
                " 'unknown')"
            )
        return super().start(daemon, at)

    def start_operation(self):
        self.gift_scenario.add_graduates(1)

    def settled(self):
        """The author retries until a purchase is in progress; rewards may be down."""
        if (
            self.gift_scenario.count("rewards.gift_purchases", "state in ('requested', 'unknown', 'done')")
            < self.passed
        ):
            with contextlib.suppress(Failed, OSError, http.client.HTTPException):
                self.gift_scenario.give()
        return self.gift_scenario.is_settled()


@pytest.mark.parametrize(
    "when", [pytest.param(when, marks=pytest.mark.long(f"crash gifts-{when}")) for when in ("before", "after")]
)
def test_gift_is_paid_once(when):
    assert run_crash_points(when, ("telegram-bot", 1, STRIDE), ("rewards", 1, STRIDE), run=GiftCrashRun) > 0
