// Finishes the requests of students whose player did not start, and fetches the device limit for new buyers that have
// no activations. Nothing here writes to Boomstream; any change that follows becomes an ordinary due call.
#pragma once

#include "handlers/workers/worker_context.hpp"

namespace coursegate::boomstream_grant {

async::task<void> refresh_buyers(worker_context& context);

} // namespace coursegate::boomstream_grant
