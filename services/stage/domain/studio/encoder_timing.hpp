// Judges an encoder's keyframe interval and speed by the segments that the origin has cut from its video.
#pragma once

#include "domain/studio/origin_responses.hpp"

#include <cstdint>
#include <optional>
#include <span>

namespace coursegate::stage {

// What is known about one connection of an encoder. A new connection begins with the defaults.
struct encoder_timing
{
    std::optional<double> keyframe_seconds{}; // 1 for any interval up to a second; nullopt: not known yet
    double lag_seconds = 0;                   // how far the video has fallen behind the clock lately
    bool is_slow = false;                     // viewers' players run out of video
    std::int64_t last_segment_ms = 0;         // the newest segment that has been counted
};

// `segments` are the connection's part of the playlist, oldest first. Only the origin's times count, so it does not
// matter when or how often this is called, or that segments were missed while stage was down.
encoder_timing assess_timing(const encoder_timing& before, std::span<const playlist_segment> segments);

} // namespace coursegate::stage
