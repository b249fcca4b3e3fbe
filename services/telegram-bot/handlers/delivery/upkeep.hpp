// Deletes old data and counts the backlog.
#pragma once

#include "handlers/conversation/turn.hpp"

#include "coursegate/events/account_linked.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::telegram_bot {

// Safe on any number of instances: deleting is idempotent.
async::task<void> put_away(tools& with);         // hourly
async::task<void> look_after_bots(tools& with);  // every ten minutes
async::task<void> count_what_waits(tools& with); // for the metrics

// Erases a deleted account's data at once. Crash before the commit: the event is redelivered. Crash after it:
// the redelivery changes nothing.
struct on_account_linked
{
    tools& with;

    async::task<events::verdict> operator()(const events::account_linked& e, events::message_context&) const;
};

} // namespace coursegate::telegram_bot
