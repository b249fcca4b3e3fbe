"""People wait for a show that is sold out, while other buyers keep pressing "Buy". Seats become free in turn by a
higher limit, a declined offer and a lapsed offer. Each goes to the first on the waitlist within 5 s, and none to
another buyer. PEOPLE sets another size. A build with sanitizers prints the times and does not check them."""
import concurrent.futures
import os
import re
import threading
import time

import pytest

from support.box_office import add_person, add_show, buy
from support.programs import is_sanitized
from support.school import School
from support.world import World, call, eventually

pytestmark = [pytest.mark.long("shows"), pytest.mark.optimised, pytest.mark.timeout(10 * 60)]

PEOPLE = int(os.environ.get("PEOPLE", 24))


def press_buy(world, person, product, is_over):
    """Returns how often the person was rejected."""
    key = re.search(
        r"cgk_[\w-]{20,}", person.send("/profile/api-keys", "/profile/api-keys", name="rush", **{"scope-me": "on"})
    )[0]
    rejections = 0
    while not is_over.wait(0.1):
        status, _ = call(
            world.gateway_url,
            "POST",
            "/v1/me/purchases",
            {"product_id": product, "payment_method": "yookassa", "currency": "RUB", "amount": "500"},
            key,
        )
        assert status != 201, "a passer-by got a place"
        rejections += status == 409
    return rejections


def test_freed_seat_goes_to_the_first_on_the_waitlist():
    with World("shows_waiting") as world, concurrent.futures.ThreadPoolExecutor() as threads:
        school = School(world, daemons=("box-office", "billing", "telegram-bot"))
        show = add_show(school, capacity=1)
        product = show["ticket_types"][0]["ticket_type_id"]
        waitlist = f"/shop/{product}/waitlist"
        buy(school, add_person(school), show)
        people = [add_person(school) for _ in range(PEOPLE)]
        for person in people:
            person.send(waitlist, waitlist, quantity="1")
        is_over = threading.Event()
        rivals = [add_person(school) for _ in range(3)]
        attempts = [threads.submit(press_buy, world, rival, product, is_over) for rival in rivals]
        times, offer = {"higher limit": [], "declined offer": [], "lapsed offer": []}, None
        try:
            for ordinal, person in enumerate(people):
                cause = list(times)[ordinal % 3]
                if cause == "higher limit":
                    world.sql("update tickets.shows set capacity = capacity + 1 where show_id = %s", show["show_id"])
                elif cause == "declined offer":
                    people[ordinal - 1].send(f"/purchases/{offer}", f"{waitlist}/leave")
                else:
                    world.sql("update billing.orders set expires_at = now() where order_id = %s", offer)
                started_at = time.monotonic()
                offer = eventually(
                    120,
                    "the first in line has an offer",
                    lambda: world.sql(
                        "select order_id::text from billing.waitlist_entries where user_id = %s and order_id is not null",
                        person.id,
                    ),
                )[0][0]
                times[cause].append(time.monotonic() - started_at)
        finally:
            is_over.set()
        for cause, samples in times.items():
            print(
                f"{cause}: {len(samples)} offers, median {sorted(samples)[len(samples) // 2]:.1f} s, at most {max(samples):.1f} s"
            )
        print(
            f"passers-by were refused {sum(future.result(120) for future in attempts)} times, and got no place",
            flush=True,
        )
        world.assert_no_crashes()
        if not is_sanitized("billing"):
            assert max(map(max, times.values())) <= 5, "the goal is 5 s"
