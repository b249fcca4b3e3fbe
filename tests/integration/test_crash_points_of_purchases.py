"""Every crash point of a purchase and its refund, before and after each socket call of billing: the buyer's form,
the provider, its webhook, the seller's refund, half through our API and half in the provider's dashboard;
at YooKassa, and at Stripe. CRASH_STRIDE=10 takes every tenth."""
import threading

import pytest

from support.crash_points import STRIDE, CrashRun, run_crash_points
from support.purchases import PurchaseScenario
from support.world import free_port

pytestmark = [pytest.mark.timeout(75 * 60), pytest.mark.modules("billing")]


class PurchaseCrashRun(CrashRun):
    provider = "yookassa"

    def run(self, shares):
        with self.world as world:
            world.gateway_url = f"http://127.0.0.1:{free_port()}"
            world.start_all(web_gateway={"APP_URL": world.gateway_url})
            world.start("billing")
            world.connect_course()
            self.market = PurchaseScenario(world, buyers=20, products=20, providers=(self.provider,))
            self.work = iter([(buyer, product) for product in self.market.products for buyer in self.market.buyers])
            tried = [self.points(*share) for share in shares]
            self.market.assert_settled()
        return tried

    def start(self, daemon, at):
        """The dead daemon's leases on payments and refunds last 45 s more, so this expires them."""
        for table in ("payments", "refunds"):
            self.world.sql(
                f"update billing.{table} set next_check_at = now(), claimed_until = null where next_check_at is not null"
            )
        self.world.sql(
            "update billing.payments set next_reversal_check_at = now() where next_reversal_check_at is not null"
        )
        return super().start(daemon, at)

    def start_operation(self):
        """Buyer, bank and seller retry until billing is back."""
        threading.Thread(target=self.buy_and_refund, args=next(self.work), daemon=True).start()

    def buy_and_refund(self, buyer, product):
        order = self.market.order(buyer, product)
        self.market.wait_until_paid(order)
        price = self.market.orders[order][1]
        self.market.refund(order, price, at_provider=price // 2)

    def settled(self):
        return len(self.market.returned) == self.operation_count and self.market.all_refunded()


class StripeCrashRun(PurchaseCrashRun):
    provider = "stripe"


@pytest.mark.parametrize(
    "run, when",
    [
        pytest.param(run, when, marks=pytest.mark.long(f"crash {run.provider}-{when}"), id=f"{run.provider}-{when}")
        for run in (PurchaseCrashRun, StripeCrashRun)
        for when in ("before", "after")
    ],
)
def test_order_is_paid_and_refunded_once(run, when):
    assert run_crash_points(when, ("billing", 1, STRIDE), run=run) > 0
