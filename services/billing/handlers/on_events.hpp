// Handlers of the events that billing subscribes to.
#pragma once

#include "storage/rights.hpp"

#include "coursegate/events/course_structure_synced.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::billing {

// A course's lessons have changed. A crash before COMMIT: the event comes again. After it: it changes nothing any more.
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

} // namespace coursegate::billing
