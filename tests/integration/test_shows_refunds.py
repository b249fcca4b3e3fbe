"""A show with 500 paid orders of one to three tickets is cancelled, and billing is killed three times while it
refunds them. The provider returns each payment exactly once, every seat is free, and the ledger adds up. ORDERS
sets another size."""
import concurrent.futures
import os
import time

import pytest

from support.box_office import add_person, add_show, order
from support.school import School
from support.world import World, eventually

pytestmark = [pytest.mark.long("shows"), pytest.mark.timeout(20 * 60)]

ORDERS = int(os.environ.get("ORDERS", 500)) // 5 * 5


def test_cancelled_show_refunds_each_order_once():
    with World("shows_returns") as world:
        school = School(world, daemons=("box-office", "billing", "telegram-bot"))
        show = add_show(school, ticket_types=(("Партер", "333.33", 3 * ORDERS),))

        def count(source):
            return world.sql(f"select count(*) from {source}")[0][0]

        def buy_five_times(person):
            for quantity in (1, 2, 3, 2, 3):
                order_id = order(person, show, quantity=quantity)
                ((payment,),) = eventually(
                    120,
                    "the provider has the payment",
                    lambda: world.sql(
                        "select provider_object_id from billing.payments where order_id = %s and provider_object_id is not null",
                        order_id,
                    ),
                )
                world.control("POST", f"/payments/{payment}/pay", {})
                eventually(
                    120,
                    "the order is paid",
                    lambda: world.sql("select 1 from billing.orders where order_id = %s and state = 'paid'", order_id),
                    0.2,
                )

        with concurrent.futures.ThreadPoolExecutor(16) as buyers:
            list(buyers.map(buy_five_times, [add_person(school) for _ in range(ORDERS // 5)]))
        eventually(120, "all have their tickets", lambda: count("tickets.tickets") == ORDERS // 5 * (1 + 2 + 3 + 2 + 3))

        started_at = time.monotonic()
        world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": True})
        closed_at_kills = []
        for quarter in (1, 2, 3):
            eventually(
                300,
                "billing goes on",
                lambda: count("billing.orders where state = 'refunded'") >= quarter * ORDERS // 4,
                0.01,
            )
            world.kill_and_restart("billing")
            closed_at_kills.append(count("billing.orders where state = 'refunded'"))
        eventually(
            300,
            "all orders are closed",
            lambda: count("billing.orders where state = 'refunded' and returned = quantity") == ORDERS,
        )
        closed_seconds = time.monotonic() - started_at
        eventually(300, "all money is back", lambda: count("billing.refunds where state = 'returned'") == ORDERS, 0.5)
        print(
            f"{ORDERS} orders: closed after {closed_seconds:.1f} s, the money back after {time.monotonic() - started_at:.1f} s;"
            f" killed at {closed_at_kills}"
        )

        at_provider = world.control("GET", "/payments")
        assert (
            len(at_provider["refunds"]) == ORDERS
            and count("billing.refunds") == ORDERS
            and not any(p["returned"] != p["amount"] for p in at_provider["payments"])
        ), f"the provider made {len(at_provider['refunds'])} refunds, or not of the whole payments"
        ((now,),) = world.sql("select now()")
        eventually(
            120,
            "the ledger is checked again",
            lambda: world.sql("select 1 from billing.ledger_check_cursor where checked_at > %s", now),
            0.5,
        )
        assert not count("billing.ledger_errors") and not count(
            "billing.stocks where taken <> 0"
        ), f"ledger errors: {world.sql('select description from billing.ledger_errors')}; stocks: {world.sql('select taken from billing.stocks')}"
        world.assert_no_crashes()
