// An account has changed: if it is deleted, deletes its webhooks.
#pragma once

#include "storage/webhooks.hpp"

#include "coursegate/events/account_linked.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::webhook_sender {

// A crash before COMMIT: the event is redelivered. A crash after COMMIT: the redelivered event changes
// nothing.
struct on_account_linked
{
    db::pool& db;

    async::task<events::verdict> operator()(const events::account_linked& e, events::message_context&) const
    {
        auto body = [&](db::transaction& tx) { forget_if_gone(tx, e.user_id); };
        co_await db.transact(body);
        co_return events::verdict::ack();
    }
};

} // namespace coursegate::webhook_sender
