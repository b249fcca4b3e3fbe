// Reads the types of subscriptions from Boomstream, wherever they were named: in a form, a table of videos, the API
// or the environment. What Boomstream reports replaces what an author has stated.
//
// A type is never guessed, and is read again every hour. Until Boomstream or the author states it, the
// subscription's videos stay locked, and after a minute this is reported as a problem.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

namespace coursegate::web_gateway {

// Handles one course, with one call that only reads. The next attempt is scheduled before the call, so a failure
// or a crash only delays the result. The types and their events are stored in one transaction.
async::task<void> sync_subscription_types(gateway& app);

} // namespace coursegate::web_gateway
