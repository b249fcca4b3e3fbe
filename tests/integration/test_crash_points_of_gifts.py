"""Every crash point of one gift, before and after each socket call of rewards and of telegram-bot: the author's
approval, the recorded purchase, the call to Telegram, its response, and the Stars transaction. Where nothing was paid
the author gives the gift again. CRASH_STRIDE=10 takes every tenth."""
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
        """A gift call that the killed bot left open counts as unpaid once 15 minutes have brought no Stars transaction.
        This backdates such calls, so that the test does not wait."""
        if daemon == "telegram-bot":
            self.world.sql(
                "update telegram.gift_calls set requested_at = requested_at - interval '16 min' where state in ('requested',"
                " 'unknown')"
            )
        return super().start(daemon, at)

    def start_operation(self):
        self.gift_scenario.add_graduates(1)

    def settled(self):
        """Whether every graduate's gift is paid. Each operation adds one graduate; while some graduate has no purchase
        that is open or done, this also gives the gift as the author. That may fail, because rewards may be down."""
        if (
            self.gift_scenario.count("rewards.gift_purchases", "state in ('requested', 'unknown', 'done')")
            < self.operation_count
        ):
            with contextlib.suppress(Failed, OSError, http.client.HTTPException):
                self.gift_scenario.give()
        return self.gift_scenario.is_settled()


@pytest.mark.parametrize(
    "when", [pytest.param(when, marks=pytest.mark.long(f"crash gifts-{when}")) for when in ("before", "after")]
)
def test_gift_is_paid_once(when):
    assert run_crash_points(when, ("telegram-bot", 1, STRIDE), ("rewards", 1, STRIDE), run=GiftCrashRun) > 0
