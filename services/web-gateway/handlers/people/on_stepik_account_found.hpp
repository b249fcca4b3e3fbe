// Handles stepik_account_found: Stepik knows a student of a roster by their email.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/events/stepik_account_found.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::web_gateway {

// One transaction. After a crash before COMMIT the message is redelivered. If the crash follows COMMIT, it is
// redelivered, too, and finds the account linked. If two accounts want the same Stepik ID at the same moment, the
// later one fails on the unique index, is retried, and then sees that the ID is taken.
class on_stepik_account_found
{
public:
    explicit on_stepik_account_found(db::pool& db) : db_(&db) {}

    async::task<events::verdict> operator()(
        const events::stepik_account_found& event, events::message_context& context) const;

private:
    db::pool* db_;
};

} // namespace coursegate::web_gateway
