// Runs the ffmpeg processes that relay browser ingest sessions to the origin. Only an instance with MEDIA_DIR has it.
//
// A crash kills the processes, and the stream becomes `interrupted`. The page finds its chunks unfetched and begins a
// new session.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/async/component.hpp"

#include <memory>

namespace coursegate::stage {

std::shared_ptr<async::component> make_relay_worker(const async::executor& ex, const context& ctx);

} // namespace coursegate::stage
