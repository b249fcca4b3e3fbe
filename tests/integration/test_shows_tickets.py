"""200 people pay for one to three tickets, four at a time, with two instances of box-office. From billing's "paid"
event to tickets that can be read it takes at most 2 s for 95 %. Then one order can't be processed, so that each
event about its buyer fails: the sweep brings the buyer's other tickets within a minute, and the reported problem
counts that order alone. BUYERS sets another size. A build with sanitizers prints the times and does not check
them."""
import os
import time

import pytest

from support.background import in_background
from support.box_office import add_person, add_show, order, pay
from support.programs import is_sanitized
from support.purchases import run_in_parallel
from support.school import School
from support.tickets import assert_tickets_match_orders, find_notifications
from support.world import World, eventually

pytestmark = [pytest.mark.long("shows"), pytest.mark.optimised, pytest.mark.timeout(15 * 60)]

BUYERS = int(os.environ.get("BUYERS", 200))


def seconds_to_tickets(school, show):
    """For each order, from `paid_at` until another connection has seen its tickets."""
    world, people = school.world, [add_person(school) for _ in range(BUYERS)]
    orders = [order(person, show, quantity=1 + n % 3) for n, person in enumerate(people)]
    paying = in_background(run_in_parallel, 4, lambda order_id: pay(school, order_id), orders)
    seconds = {}

    def all_are_seen():
        for order_id, elapsed in world.sql(
            "select order_id, date_part('epoch', clock_timestamp() - paid_at) from billing.orders o"
            " where exists (select from tickets.tickets t where t.order_id = o.order_id)"
        ):
            seconds.setdefault(order_id, elapsed)
        return len(seconds) == BUYERS

    eventually(600, "all have their tickets", all_are_seen)
    paying.result(300)
    assert_tickets_match_orders(world)
    return sorted(seconds.values())


def sweep_with_failing_order(school, show):
    """Returns how many seconds the sweep took."""
    world, person = school.world, add_person(school)
    orders = [order(person, show)]
    world.sql("alter table tickets.tickets add constraint broken check (order_id <> %s)", orders[0])
    for _ in range(4):
        pay(school, orders[-1])
        orders.append(order(person, show))
    pay(school, orders[-1])
    started_at = time.monotonic()
    eventually(
        60,
        "the sweep has made the other tickets",
        lambda: world.sql("select count(*) from tickets.tickets where order_id = any(%s::uuid[])", orders) == [(4,)],
    )
    elapsed = time.monotonic() - started_at

    def reported_problems():
        return world.sql("select n from accounts.v_problems where kind = 'tickets_missing'")

    world.sql("update billing.orders set begins_at = begins_at - interval '1 minute'")
    assert reported_problems() == [(1,)], f"the problem counts {reported_problems()}"
    world.sql("alter table tickets.tickets drop constraint broken")
    eventually(60, "the last order has its ticket, and the problem has ended", lambda: not reported_problems())
    return elapsed


def test_tickets_are_issued_promptly_even_beside_a_failing_order():
    with World("shows_tickets") as world:
        school = School(world, daemons=("box-office", "billing"))
        world.start("box-office", "second-box-office", APP_URL=world.gateway_url)
        show = add_show(school)
        seconds = seconds_to_tickets(school, show)
        p95 = seconds[int(0.95 * (len(seconds) - 1))]
        print(
            f"{len(seconds)} orders, from paid to tickets: median {seconds[len(seconds) // 2]:.2f} s,"
            f" p95 {p95:.2f} s, at most {seconds[-1]:.2f} s"
        )
        print(f"beside an order that fails, the sweep took {sweep_with_failing_order(school, show):.1f} s")
        assert_tickets_match_orders(world)
        eventually(
            60,
            "each order is announced",
            lambda: len(
                {deduplication_key for _, deduplication_key, _ in find_notifications(world, "tickets/%/made/%")}
            )
            == BUYERS + 5,
        )
        assert len(find_notifications(world, "tickets/%/made/%")) == BUYERS + 5, "an order was announced twice"
        world.assert_no_crashes()
        if not is_sanitized("box-office"):
            assert p95 <= 2, "the goal is 2 s"
