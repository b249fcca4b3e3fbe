// Handlers of the events that billing subscribes to.
#pragma once

#include "events/order_paid.hpp"
#include "storage/order_cleanup.hpp"
#include "storage/rights.hpp"
#include "storage/sale_notices.hpp"

#include "coursegate/events/account_linked.hpp"
#include "coursegate/events/course_structure_synced.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::billing {

// An account was created, changed or deleted. A crash before COMMIT: the event is redelivered. A crash after
// COMMIT: the redelivered event changes nothing.
struct on_account_linked
{
    db::pool& db;

    async::task<events::verdict> operator()(const events::account_linked& e, events::message_context&) const
    {
        auto body = [&](db::transaction& tx) {
            if (e.joined_to)
                move_orders(tx, e.user_id, *e.joined_to);
            forget_who_left(tx, e.joined_to.value_or(e.user_id)); // the account may be deleted by now
        };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
};

// A course's lessons have changed. Crashes are handled as in on_account_linked.
struct on_course_structure_synced
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::course_structure_synced& e, events::message_context&) const
    {
        auto body = [&](db::transaction& tx) { follow_structure(tx, e.course_id); };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
};

// Notifies the seller's staff of a paid order. After a crash, before or after COMMIT, the event is
// redelivered, and nobody is notified of one order twice.
struct on_order_paid
{
    db::pool& db;

    async::task<events::verdict> operator()(const order_paid& e, events::message_context& context) const
    {
        auto body = [&](db::transaction& tx) { tell_of_order(tx, e.order_id, context.envelope.as_cause()); };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
};

} // namespace coursegate::billing
