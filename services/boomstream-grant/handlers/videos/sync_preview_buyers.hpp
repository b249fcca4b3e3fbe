// Adds the buyer of a staff preview, and deletes it when the preview has ended. All calls are idempotent.
#pragma once

#include "handlers/workers/worker_context.hpp"

namespace coursegate::boomstream_grant {

// Adds or deletes one buyer, if any is due. Returns how long to wait before the next.
async::task<std::chrono::microseconds> sync_next_preview_buyer(worker_context& context);

} // namespace coursegate::boomstream_grant
