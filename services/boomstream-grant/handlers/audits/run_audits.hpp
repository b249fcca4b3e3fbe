// Audits compare Boomstream's lists with our rows and repair some of the differences.
#pragma once

#include "handlers/workers/workers.hpp"

namespace coursegate::boomstream_grant {

// Runs the oldest audit that waits, if any. Returns how long to wait before the next.
async::task<std::chrono::microseconds> run_next_audit(worker_context& context, workers& grant_workers);

} // namespace coursegate::boomstream_grant
