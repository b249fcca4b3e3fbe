// Saves a name that a user entered in another daemon's form.
#pragma once

#include "storage/accounts/missing_names.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/events/name_entered.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::web_gateway {

// After a crash before COMMIT the event is redelivered; after COMMIT the account has a name, and keeps it.
struct on_name_entered
{
    db::pool& db;

    async::task<events::verdict> operator()(const events::name_entered& event, events::message_context&) const
    {
        actor by;
        by.principal = audit_user_name(event.user_id);
        co_await db.transact(
            [&](db::transaction& tx) { set_missing_name(tx, by, event.user_id, event.name); });
        co_return events::verdict::ack();
    }
};

} // namespace coursegate::web_gateway
