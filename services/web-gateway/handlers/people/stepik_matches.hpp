// stepik_account_found: somebody of a roster is known to Stepik by their e-mail.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/events/stepik_account_found.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::web_gateway {

// One transaction. Crash before COMMIT: the message comes again. After it: it comes again, too, and finds the account
// linked. Two accounts that want the same Stepik id at the same moment: the later one fails on the index, is tried
// again, and then sees that the id is taken.
class on_stepik_account_found
{
public:
    explicit on_stepik_account_found(db::pool& db) : db_(&db) {}

    async::task<events::verdict> operator()(
        const events::stepik_account_found& e, events::message_context& context) const;

private:
    db::pool* db_;
};

} // namespace coursegate::web_gateway
