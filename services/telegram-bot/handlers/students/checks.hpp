// "Check me now": the message that says "your results are being read" is edited to show the result.
#pragma once

#include "handlers/conversation/turn.hpp"

#include "coursegate/events/subscriptions.hpp"

namespace coursegate::telegram_bot {

// Listens for sync_completed. `with` outlives `subs`.
//
// Crash before the commit: the event is redelivered. Crash after it: the edit is in the ledger, and a
// duplicate event gets the same key.
void subscribe_checks(events::subscriptions& subs, tools& with);

} // namespace coursegate::telegram_bot
