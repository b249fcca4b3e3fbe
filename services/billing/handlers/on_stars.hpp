// What telegram-bot tells of Stars. Each is a hint: the payment is read again by the payment worker, as after any provider's notice.
#pragma once

#include "storage/star_charges.hpp"

#include "coursegate/events/stars_answered.hpp"
#include "coursegate/events/stars_paid.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::billing {

// A crash before the commit has the event come again. After it the payment is due, and one that was credited is credited once.
struct on_stars_paid
{
    db::pool& db;

    async::task<events::verdict> operator()(
        const events::stars_paid& e, events::message_context& context) const
    {
        const auto because = context.envelope.as_cause();
        const auto body = [&](db::transaction& tx) { note_star_charge(tx, e, because); };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
};

struct on_stars_answered
{
    db::pool& db;

    async::task<events::verdict> operator()(const events::stars_answered& e, events::message_context&) const
    {
        const auto body = [&](db::transaction& tx) { look_at_stars(tx, e.payment_id); };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
};

} // namespace coursegate::billing
