"""500 purchases and 250 refunds under fault injection: a fifth of YooKassa's and Stripe's responses and a third of
their webhooks go wrong, the bank declines some, some refunds are made at the provider, and daemons are killed at
random moments. The seed is printed; FAULT_SEED repeats it."""
import contextlib
import os
import random
import threading
import time

import pytest

from support.background import in_background
from support.purchases import PurchaseScenario, run_in_parallel
from support.world import World, eventually, free_port, wait

pytestmark = [pytest.mark.long("faults"), pytest.mark.timeout(30 * 60)]

BUYERS, PRODUCTS, KILLS = 25, 20, 24
PROVIDERS = ("yookassa", "stripe")
CALL_FAULTS = (
    "status_429",
    "status_500",
    "bad_gateway_html",
    "timeout_before",
    "timeout_after",
    "drop",
    "drop_after",
    "truncated",
    "empty_body",
)
WEBHOOK_FAULTS = ("doubled", "delayed", "lost", "forged", "truncated", "reordered")

seed = int(os.environ.get("FAULT_SEED", time.time_ns() % 1_000_000))
rng = random.Random(seed)


def inject_faults(world):
    for target in PROVIDERS:
        for kind in CALL_FAULTS:
            world.control(
                "POST",
                "/faults",
                {"target": target, "kind": kind, "share": 0.2 / len(CALL_FAULTS), "millis": 3000, "seed": seed},
            )
        for kind in WEBHOOK_FAULTS:
            world.control(
                "POST", "/faults", {"target": target, "kind": f"webhook_{kind}", "share": 0.3 / len(WEBHOOK_FAULTS)}
            )


def kill_repeatedly(world, is_over):
    for _ in range(KILLS):
        if is_over.wait(rng.uniform(0.5, 2.5)):
            break
        world.kill_and_restart(rng.choice(("billing", "billing", "web-gateway")))


def test_ledgers_agree_despite_faults_and_kills():
    print(f"FAULT_SEED={seed}", flush=True)
    with World("long_purchases") as world, contextlib.ExitStack() as killing:
        world.gateway_url = f"http://127.0.0.1:{free_port()}"
        world.start_all(web_gateway={"APP_URL": world.gateway_url})
        world.start("billing")
        world.connect_course()
        market = PurchaseScenario(world, BUYERS, PRODUCTS, rng, PROVIDERS)
        inject_faults(world)
        is_over = threading.Event()
        killer = in_background(kill_repeatedly, world, is_over)
        killing.callback(killer.result, 60)
        killing.callback(is_over.set)
        started_at = time.monotonic()

        def order_all_products(buyer):
            for product in market.products:
                market.order(buyer, product)

        buying = in_background(run_in_parallel, 8, order_all_products, market.buyers)
        while not buying.done():
            assert time.monotonic() < started_at + 1200, f"only {len(market.orders)} orders were placed"
            market.settle_payments(declined_share=0.1)
            wait(0.5)
        buying.result()
        orders = list(market.orders.items())

        def all_paid():
            market.settle_payments()
            return market.all_paid()

        eventually(600, f"{len(orders)} orders are paid", all_paid, every=1)
        refunds = [
            (order, price if number % 3 else price // 2) for number, (order, (_, price)) in enumerate(orders[::2])
        ]
        # Adds the part of each amount that is refunded in the provider's dashboard.
        refunds = [(order, amount, rng.choice((0, 0, amount // 2, amount))) for order, amount in refunds]
        run_in_parallel(8, lambda refund: market.refund(*refund), refunds)
        eventually(
            600, f"{len(refunds)} refunds are made", lambda: market.all_refunded() or market.reconcile(), every=1
        )
        killing.close()
        world.control("DELETE", "/faults")
        market.assert_settled()
        print(
            f"{len(orders)} purchases, {len(refunds)} refunds, {world.kills} kills in {time.monotonic() - started_at:.0f} s:"
            " nothing lost, nothing twice"
        )
