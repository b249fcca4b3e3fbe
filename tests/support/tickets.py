"""Ticket holder actions, and invariants between tickets and orders, for the ticket tests."""
import re

from support.world import Failed


def create_transfer_link(holder, ticket):
    """Creates a ticket transfer link. Returns its path."""
    page = f"/tickets/{ticket}/transfer"
    return re.search(r"/accept-ticket/[0-9a-f]{32}", holder.send(page, page))[0]


def return_ticket(holder, ticket):
    """Presses the button. Returns the next page."""
    page = f"/tickets/{ticket}/return"
    return holder.send(page, page)


def find_notifications(world, deduplication_key):
    """(user id, key, heading) of the notifications in the event log whose key matches this LIKE pattern."""
    return world.sql(
        "select event #>> '{data,user_id}', event #>> '{data,deduplication_key}', event #>> '{data,heading}' from accounts.v_event_log"
        " where event ->> 'type' = 'notification_requested' and event #>> '{data,deduplication_key}' like %s",
        deduplication_key,
    )


def refunds_of(world, order):
    """The kopecks that the provider has sent back, refund by refund."""
    return [
        amount
        for amount, in world.sql(
            "select r.amount from billing.refunds r join billing.payments using (payment_id)"
            " where order_id = %s and r.state = 'returned' order by r.decided_at",
            order,
        )
    ]


def assert_tickets_match_orders(world):
    """Each paid order has as many valid tickets as it has units left, and no other order has one."""
    uneven = world.sql(
        """
        select o.number, o.state, o.quantity, o.returned, t.valid from billing.orders o join tickets.ticket_types k on k.ticket_type_id = o.product_id,
          lateral (select count(*) as valid from tickets.tickets where order_id = o.order_id and state = 'valid') t
        where k.show_id is not null and t.valid <> case when o.state = 'paid' then o.quantity - o.returned else 0 end"""
    )
    if uneven:
        raise Failed(f"orders whose tickets differ (number, state, bought, returned, valid): {uneven[:5]}")
