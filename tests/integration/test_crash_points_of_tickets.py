"""Every crash point of a ticket's life, before and after each socket call of box-office and of billing: somebody
buys two tickets, transfers one, the friend returns it, and it is refunded. Each order ends with one valid ticket,
one transfer, one refund and one notification of each. CRASH_STRIDE=10 takes every tenth."""
import contextlib
import threading

import pytest

from support.box_office import add_person, add_show, order, pay
from support.crash_points import STRIDE, CrashRun, run_crash_points
from support.purchases import CONNECTION_ERRORS
from support.school import School
from support.tickets import assert_tickets_match_orders, return_ticket, create_transfer_link, find_notifications
from support.world import eventually
from visitor import Refused

pytestmark = [pytest.mark.timeout(75 * 60), pytest.mark.modules("box-office")]


class TicketCrashRun(CrashRun):
    def run(self, shares):
        with self.world as world:
            self.school = School(world, daemons=("box-office", "billing"))
            self.show = add_show(self.school)
            tried = [self.points(*share) for share in shares]
            eventually(300, "the last refund is announced", self.settled)
            self.assert_once()
        return tried

    def start(self, daemon, at):
        # Expires the killed daemon's claims, so that the test does not wait for them.
        for schema in ("tickets", "billing"):
            self.world.sql(f"update {schema}.outbox set claimed_until = now() where claimed_until is not null")
        for table in ("payments", "refunds"):
            self.world.sql(
                f"update billing.{table} set next_check_at = now(), claimed_until = null where next_check_at is not null"
            )
        self.people = add_person(self.school), add_person(self.school)
        return super().start(daemon, at)

    def start_operation(self):
        threading.Thread(target=self.run_ticket_lifecycle, args=self.people, daemon=True).start()

    def retry_until(self, query, value, action):
        """Repeats the action until the query returns a row, and returns its first value."""

        def run_query():
            if not self.world.sql(query, value):
                with contextlib.suppress(*CONNECTION_ERRORS, Refused):
                    action()
            return self.world.sql(query, value)

        return eventually(600, query, run_query, every=0.2)[0][0]

    def run_ticket_lifecycle(self, buyer, friend):
        def accept():
            link = create_transfer_link(buyer, ticket)
            friend.send(link, link)

        order_id = self.retry_until(
            "select order_id::text from billing.orders where user_id = %s",
            buyer.id,
            lambda: order(buyer, self.show, quantity=2),
        )
        pay(self.school, order_id)
        ticket = self.retry_until(
            "select ticket_id::text from tickets.tickets where order_id = %s and ordinal = 1", order_id, lambda: None
        )
        self.retry_until("select 1 from tickets.tickets where holder_id = %s", friend.id, accept)
        self.retry_until(
            "select 1 from tickets.tickets where ticket_id = %s and state = 'returned'",
            ticket,
            lambda: return_ticket(friend, ticket),
        )

    def settled(self):
        return (
            self.world.sql("select count(*) from billing.refunds where state = 'returned'")[0][0]
            >= self.operation_count
            and len(find_notifications(self.world, "ticket/%/issue/2")) >= 2 * self.operation_count
            and not self.world.sql(
                "select 1 from tickets.deliveries union all select 1 from tickets.outbox"
                " union all select 1 from billing.outbox"
            )
        )

    def assert_once(self):
        world, n = self.world, self.operation_count
        assert_tickets_match_orders(world)
        checks = {
            "orders": (
                world.sql("select state, quantity, returned, count(*) from billing.orders group by 1, 2, 3"),
                [("paid", 2, 1, n)],
            ),
            "tickets": (
                world.sql("select ordinal, issue, state, count(*) from tickets.tickets group by 1, 2, 3 order by 1"),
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
            "notifications": (
                (
                    len(find_notifications(world, "tickets/%/made/%")),
                    len(find_notifications(world, "ticket/%/issue/%")),
                ),
                (n, 2 * n),
            ),
            "ledger errors": (world.sql("select description from billing.ledger_errors"), []),
        }
        for label, (seen, wanted) in checks.items():
            assert seen == wanted, f"{label}: {seen}, not {wanted}"
        world.assert_no_dead_letters()


@pytest.mark.parametrize(
    "when", [pytest.param(when, marks=pytest.mark.long(f"crash tickets-{when}")) for when in ("before", "after")]
)
def test_ticket_is_issued_transferred_and_refunded_once(when):
    assert run_crash_points(when, ("box-office", 1, STRIDE), ("billing", 1, STRIDE), run=TicketCrashRun) > 0
