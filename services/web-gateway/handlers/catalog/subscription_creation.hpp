// Creates the Boomstream subscriptions that authors' videos and free lessons need (decision 59).
#pragma once

#include "handlers/middleware/gateway_context.hpp"

namespace coursegate::web_gateway {

// Takes the request that is due a step further: creates the subscription, finds it in Boomstream's list, adds the videos that
// name none, and only then gives it to the course, so that no code is requested for a video that it lacks.
//
// After a crash, the lease ends and the next attempt goes on. The call that creates is recorded before it is sent, and is never
// repeated for one request, so a crash creates no second subscription. If the call was lost, the author is asked for an
// existing one after a minute. Adding a video twice does no harm.
async::task<void> create_requested_subscription(gateway& app);

} // namespace coursegate::web_gateway
