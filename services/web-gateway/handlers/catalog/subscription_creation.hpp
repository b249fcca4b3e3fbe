// Creates the Boomstream subscriptions that authors' videos and free lessons need (decision 59).
#pragma once

#include "handlers/middleware/gateway_context.hpp"

namespace coursegate::web_gateway {

// Claims one due request and advances it: creates the subscription, finds it in Boomstream's list, and adds the videos
// that have no subscription of their own. Only then is it assigned to the course, so that no code is requested for a
// video that it lacks.
//
// After a crash, the lease expires and the next attempt continues. The create call is not idempotent, so it is recorded
// before it is sent and is not repeated while it may have taken effect. If it was lost, the author is asked for an
// existing subscription after a minute. Adding a video twice does no harm.
async::task<void> create_requested_subscription(gateway& app);

} // namespace coursegate::web_gateway
