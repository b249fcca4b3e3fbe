// What a segment holds from its start to its end. ffprobe describes only the start, but an encoder may send a new
// codec configuration at any time, for example when a phone is turned.
#pragma once

#include "domain/recording/segments.hpp"

#include <istream>

namespace coursegate::stage {

struct flv_summary
{
    bool video_changes = false; // repeating the same configuration is no change
    bool audio_changes = false;
    double video_seconds = 0; // a lower bound: from a keyframe in the wanted part, and without pauses
};

// Reads the tags, and decodes nothing. A truncated file counts as far as it goes.
flv_summary summarize_flv(std::istream& flv, time_span part);

} // namespace coursegate::stage
