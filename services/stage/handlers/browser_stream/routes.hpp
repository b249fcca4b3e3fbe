// Streaming from a browser. An ffmpeg publishes the video to the origin with the stream's key, so the studio's rules
// apply as they do to any other encoder.
#pragma once

#include "handlers/wiring.hpp"

namespace coursegate::stage {

void wire_browser_stream(wiring& wiring);

} // namespace coursegate::stage
