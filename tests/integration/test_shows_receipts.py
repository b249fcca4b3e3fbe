"""200 prepayments get their final receipts while YooKassa loses responses and billing is killed: each exactly once,
and none before the day to which the show was moved while billing was down. Also measures how soon billing follows
a new price. ORDERS sets another size."""
import concurrent.futures
import os
import time

import pytest

from support.box_office import add_person, add_show, in_hours, order, pay, receipts_of, update_show
from support.programs import is_sanitized
from support.school import School
from support.world import World, eventually, wait

pytestmark = [pytest.mark.long("shows"), pytest.mark.optimised, pytest.mark.timeout(15 * 60)]

ORDERS = int(os.environ.get("ORDERS", 200))


def slowest_price_change(school, show):
    ticket_type, slowest = show["ticket_types"][0], 0
    for price in range(501, 511):
        update_show(
            school,
            show,
            ticket_types=[
                {
                    "ticket_type_id": ticket_type["ticket_type_id"],
                    "title": ticket_type["title"],
                    "currency": "RUB",
                    "amount": str(price),
                }
            ],
        )
        started_at = time.monotonic()
        eventually(
            120,
            "billing has the price",
            lambda: school.world.sql(
                "select 1 from billing.prices where product_id = %s and amount = %s",
                ticket_type["ticket_type_id"],
                price * 100,
            ),
            0.01,
        )
        slowest = max(slowest, time.monotonic() - started_at)
    return slowest


def test_each_prepayment_gets_one_second_receipt():
    with World("shows_receipts") as world:
        school = School(world, daemons=("box-office", "billing"))
        show = add_show(school)

        def count(condition):
            return world.sql(f"select count(*) from billing.final_receipts where {condition}")[0][0]

        def buy(person):
            order_id = order(person, show)
            pay(school, order_id)
            return order_id

        with concurrent.futures.ThreadPoolExecutor(8) as buyers:
            orders = list(buyers.map(buy, [add_person(school) for _ in range(ORDERS)]))

        world.stop("billing")
        # billing's copy says that the show begins now, while box-office has the later day.
        world.sql("update billing.products set event_starts_at = now() where listing_module is not null")
        world.start("billing")
        wait(3)
        assert count("state = 'waiting'") == ORDERS

        world.control(
            "POST", "/faults", {"target": "yookassa", "kind": "drop_after", "path": "/v3/receipts", "share": 0.2}
        )
        world.control(
            "POST",
            "/faults",
            {"target": "yookassa", "kind": "latency", "path": "/v3/receipts", "share": 0.5, "millis": 300},
        )
        update_show(school, show, starts_at=in_hours(0))
        for quarter in (1, 2, 3):
            eventually(300, "billing asks for receipts", lambda: count("poll_count > 0") >= quarter * ORDERS // 4, 0.01)
            world.kill_and_restart("billing")
        world.control("DELETE", "/faults")
        # spares the wait for the leases
        world.sql("update billing.final_receipts set next_check_at = now() where state = 'due'")
        eventually(300, "all receipts are issued", lambda: count("state = 'issued'") == ORDERS)
        wrong = [
            order_id
            for order_id in orders
            if receipts_of(school, order_id)[1:] != [("payment", "full_payment", "prepayment", "500.00")]
        ]
        print(f"shows_receipts: {ORDERS} prepayments, {len(wrong)} without exactly one second receipt")
        assert not wrong


def test_billing_follows_a_new_price_within_a_second(world):
    school = School(world, daemons=("box-office", "billing"))
    slowest = slowest_price_change(school, add_show(school))
    print(f"a new price took {slowest:.2f} s at most")
    if not is_sanitized("billing"):
        assert slowest <= 1
