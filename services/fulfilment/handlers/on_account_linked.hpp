// Erases the data of a deleted account, and moves the data of a merged account to the remaining account.
#pragma once

#include "storage/tasks.hpp"

#include "coursegate/events/account_linked.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::fulfilment {

// A crash before COMMIT: the event is redelivered. A crash after COMMIT: the redelivered event changes
// nothing.
struct on_account_linked
{
    db::pool& db;

    async::task<events::verdict> operator()(const events::account_linked& e, events::message_context&) const
    {
        auto body = [&](db::transaction& tx) {
            if (e.joined_to)
                follow_account(tx, e.user_id, *e.joined_to);
            forget_who_left(tx, e.joined_to.value_or(e.user_id)); // the account may be deleted by now
        };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
};

} // namespace coursegate::fulfilment
