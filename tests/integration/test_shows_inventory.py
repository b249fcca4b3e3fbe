"""Buyers order the last seats of two shows and of two pricing plans, pay in time or late, let holds lapse and get
refunds, while limits change and two billing daemons are killed. At every check each stock's counter equals its
orders, and no show is oversold. STOCKS_STEPS: the number of steps. The seed is printed; FAULT_SEED repeats it."""
import asyncio
import os
import random
import time

import pytest

from support.concurrent_buyers import ConcurrentBuyers
from support.world import TOKEN, Failed, World, call, eventually

pytestmark = [pytest.mark.long("shows"), pytest.mark.timeout(25 * 60)]

STEPS, BUYERS, STEPS_PER_KILL, SHOW_SEATS = int(os.environ.get("STOCKS_STEPS", 10_000)), 1000, 400, 60
seed = int(os.environ.get("FAULT_SEED", time.time_ns() % 1_000_000))
rng = random.Random(seed)

# Stocks that are oversold, or whose counter differs from their orders. It uses none of billing's functions.
SELECT_WRONG_STOCKS = f"""
select s.stock_id, s.taken, o.rows from billing.stocks s, lateral (
  select case when s.has_product_sources then count(distinct user_id) else coalesce(sum(quantity - returned), 0) end as rows
  from billing.orders where product_id = any (s.sources) and state in ('open', 'paid')) o
where s.taken <> o.rows or not s.has_product_sources and s.taken > {SHOW_SEATS}"""


class SalesSimulation:
    def __init__(self, world):
        self.world, self.crowd = world, ConcurrentBuyers(world, BUYERS)
        world.start("billing", "billing-2", APP_URL=world.gateway_url)
        self.group = self.crowd.add_course(40)
        self.plan = self.crowd.add_course(None)
        self.products = [self.group, self.plan, self.crowd.add_show(SHOW_SEATS), self.crowd.add_show(SHOW_SEATS)]

    def pick_orders(self, state, columns="order_id::text"):
        return self.world.sql(
            f"""select {columns} from billing.orders o join billing.payments p using (order_id)
            where o.state = %s and provider_object_id is not null and (p.state = 'open') = (o.state <> 'paid')
                order by random() limit 1""",
            state,
        )

    def is_shop_responding(self):
        return call(self.world.gateway_url, "GET", "/v1/products", token=TOKEN)[0] < 500

    async def step(self, number):
        world, roll = self.world, rng.random()
        if number % STEPS_PER_KILL == STEPS_PER_KILL - 1:  # while the orders of other steps are in progress
            instance = rng.choice(("billing", "billing", "billing-2"))
            world.wait_ready(instance)
            world.kill_and_restart(instance)
            await asyncio.to_thread(world.wait_ready, instance)
        elif roll < 0.55:
            index = rng.randrange(len(self.products))
            if (
                await self.crowd.order(
                    rng.randrange(BUYERS), self.products[index], rng.randint(1, 3) if index > 1 else 1
                )
            ).status >= 500:
                await asyncio.to_thread(eventually, 120, "billing answers again", self.is_shop_responding)
        elif roll < 0.7:
            for (payment,) in self.pick_orders(rng.choice(("open", "expired")), "provider_object_id"):
                call(world.sandbox_url, "POST", f"/control/payments/{payment}/pay", {})
        elif roll < 0.85:
            for (order,) in self.pick_orders("open"):
                world.sql("update billing.orders set expires_at = now() where order_id = %s and state = 'open'", order)
        elif roll < 0.98:
            for order, total in self.pick_orders("paid", "order_id::text, total"):
                payload = {"amount": str(total // 100), "revokes_access": True, "reason": "a bad day"}
                await asyncio.to_thread(call, world.gateway_url, "POST", f"/v1/orders/{order}/refund", payload, TOKEN)
        else:
            await asyncio.to_thread(self.change_limits)
        wrong = world.sql(SELECT_WRONG_STOCKS)
        assert not wrong, f"after step {number}, (stock, taken, orders): {wrong}"

    def change_limits(self):
        try:
            self.crowd.add_course(rng.randint(20, 60), self.group)
            self.crowd.add_course(
                rng.choice((None, 15)), self.plan, **rng.choice(({}, {"shares_capacity_with": self.group}))
            )
        except Failed as rejection:
            if ": 50" not in str(rejection):  # 50x: billing was just killed
                raise


def test_stock_matches_orders_and_is_never_oversold():
    print(f"FAULT_SEED={seed}", flush=True)
    with World("long_stocks") as world:
        simulation, started_at = SalesSimulation(world), time.monotonic()
        simulation.crowd.each(range(STEPS), simulation.step, at_once=12)
        eventually(
            180,
            "no refund is pending",
            lambda: not world.sql("select from billing.refunds where state <> 'returned'"),
        )
        now = world.sql("select now()")[0][0]
        eventually(
            120,
            "the ledger is checked again",
            lambda: world.sql("select from billing.ledger_check_cursor where checked_at > %s", now),
        )
        wrong = world.sql(SELECT_WRONG_STOCKS) + world.sql("select description from billing.ledger_errors")
        assert not wrong, f"what does not add up: {wrong[:3]}"
        states = dict(world.sql("select state, count(*) from billing.orders group by 1"))
        late_seated, late_refunded = world.sql(
            """select (select count(*) from billing.orders where paid_at > expires_at),
            (select count(*) from billing.refunds where reason = 'No seats were left')"""
        )[0]
        assert {"expired", "refunded"} <= states.keys(), f"too little has happened: {states}"
        world.assert_no_crashes()
        deadlocks = simulation.crowd.deadlocks()
        assert not deadlocks, f"{deadlocks} deadlocks"
        print(
            f"{STEPS} steps, {world.kills} kills in {time.monotonic() - started_at:.0f} s: taken = orders at every check,"
            " no deadlock; "
            f"orders {states}; late payments got a seat {late_seated} times, and were refunded {late_refunded} times"
        )
