"""Every crash point of a ticket's life, before and after each socket call of box-office and of billing: somebody
buys two tickets, hands one over, the friend gives it back, and the money returns. Each order ends with one valid
ticket, one hand-over, one refund and one notice of each. CRASH_STRIDE=10 takes every tenth."""
import contextlib
import os
import threading

import pytest

from support.box_office import add_person, add_show, order, pay
from support.crash import crash_run, print_points
from support.purchases import AWAY
from support.school import School
from support.tickets import assert_level, give_back, link_to, notices
from support.world import eventually
from visitor import Refused

pytestmark = pytest.mark.timeout(75 * 60)


class ticket_run(crash_run):
    def run(self, shares):
        with self.world as world:
            self.school = School(world, daemons=("box-office", "billing"))
            self.show = add_show(self.school)
            tried = [self.points(*share) for share in shares]
            eventually(300, "the last refund is told", self.settled)
            self.assert_once()
        return tried

    def start(self, daemon, at):
        # Time passes: what a dead daemon has claimed is free again.
        for schema in ("tickets", "billing"):
            self.world.sql(f"update {schema}.outbox set claimed_until = now() where claimed_until is not null")
        for held in ("payments", "refunds"):
            self.world.sql(f"update billing.{held} set look_at = now(), taken_until = null where look_at is not null")
        self.people = add_person(self.school), add_person(self.school)
        return super().start(daemon, at)

    def begin_one(self):
        threading.Thread(target=self.live, args=self.people, daemon=True).start()

    def until(self, question, value, deed):
        """People press again until they see the result. Returns the answer to `question`."""

        def look():
            if not self.world.sql(question, value):
                with contextlib.suppress(*AWAY, Refused):
                    deed()
            return self.world.sql(question, value)

        return eventually(600, question, look, every=0.2)[0][0]

    def live(self, buyer, friend):
        def accept():
            link = link_to(buyer, ticket)
            friend.send(link, link)

        bought = self.until(
            "select order_id::text from billing.orders where user_id = %s",
            buyer.id,
            lambda: order(buyer, self.show, quantity=2),
        )
        pay(self.school, bought)
        ticket = self.until(
            "select ticket_id::text from tickets.tickets where order_id = %s and nth = 1", bought, lambda: None
        )
        self.until("select 1 from tickets.tickets where holder_id = %s", friend.id, accept)
        self.until(
            "select 1 from tickets.tickets where ticket_id = %s and state = 'returned'",
            ticket,
            lambda: give_back(friend, ticket),
        )

    def settled(self):
        return (
            self.world.sql("select count(*) from billing.refunds where state = 'returned'")[0][0] >= self.passed
            and len(notices(self.world, "ticket/%/issue/2")) >= 2 * self.passed
            and not self.world.sql("select 1 from tickets.outbox union all select 1 from billing.outbox")
        )

    def assert_once(self):
        world, n = self.world, self.passed
        assert_level(world)
        found = {
            "orders": (
                world.sql("select state, quantity, returned, count(*) from billing.orders group by 1, 2, 3"),
                [("paid", 2, 1, n)],
            ),
            "tickets": (
                world.sql("select nth, issue, state, count(*) from tickets.tickets group by 1, 2, 3 order by 1"),
                [(1, 2, "returned", n), (2, 1, "valid", n)],
            ),
            "refunds": (world.sql("select amount, count(*) from billing.refunds group by 1"), [(50000, n)]),
            "the provider's payments": (
                [
                    (float(p["amount"]), float(p["returned"]))
                    for p in world.control("GET", "/payments")["payments"]
                    if p["paid_at"]
                ],
                [(1000, 500)] * n,
            ),
            "notices": ((len(notices(world, "tickets/%/made/%")), len(notices(world, "ticket/%/issue/%"))), (n, 2 * n)),
            "faults of the ledger": (world.sql("select what from billing.ledger_faults"), []),
        }
        for what, (seen, wanted) in found.items():
            assert seen == wanted, f"{what}: {seen}, not {wanted}"
        world.assert_nothing_parked()


@pytest.mark.parametrize(
    "when", [pytest.param(when, marks=pytest.mark.long(f"crash-tickets-{when}")) for when in ("before", "after")]
)
def test_ticket_is_issued_transferred_and_refunded_once(when):
    stride = int(os.environ.get("CRASH_STRIDE", "1"))
    assert print_points(when, ("box-office", 1, stride), ("billing", 1, stride), run=ticket_run) > 0
