// Read-only calls that find out whether a course's key works, and whether its subscriptions still exist.
#pragma once

#include "handlers/workers/workers.hpp"

namespace coursegate::boomstream_grant {

// Probes the keys that have failed, or were not used for a while. Wakes the workers when one works again.
async::task<void> start_key_probes(worker_context& context, workers& grant_workers);

// Checks the next course that is due.
async::task<void> start_subscription_check(worker_context& context);

} // namespace coursegate::boomstream_grant
