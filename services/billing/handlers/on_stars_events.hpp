// Handlers of telegram-bot's events about Stars. Each event is a hint: the payment worker reads the payment again, as
// after any provider's webhook.
#pragma once

#include "storage/stars/star_charges.hpp"

#include "coursegate/events/stars_paid.hpp"
#include "coursegate/events/stars_request_completed.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::billing {

// A crash before the commit: the event is redelivered. A crash after it: the payment is due, and is credited
// only once.
struct on_stars_paid
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::stars_paid& event, events::message_context& context) const
    {
        const auto cause = context.envelope.as_cause();
        co_await db.transact([&](db::transaction& tx) { record_star_charge(tx, event, cause); });
        co_return events::verdict::ack();
    }
};

struct on_stars_request_completed
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::stars_request_completed& event, events::message_context&) const
    {
        co_await db.transact([&](db::transaction& tx) { schedule_stars_poll(tx, event.payment_id); });
        co_return events::verdict::ack();
    }
};

} // namespace coursegate::billing
