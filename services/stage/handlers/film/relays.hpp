// Runs the ffmpeg processes that pass takes and SRT callers on to the origin. Only an instance with MEDIA_DIR has it.
//
// A crash kills the processes, and the stream is away. The page finds its pieces unfetched and begins a new take;
// the next start opens the SRT ports again, and the encoder calls again by itself.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/async/component.hpp"

#include <memory>

namespace coursegate::stage {

std::shared_ptr<async::component> make_relays(const async::executor& ex, const context& d);

} // namespace coursegate::stage
