#include "domain/studio/encoder_timing.hpp"

#include <algorithm>
#include <cmath>
#include <vector>

namespace coursegate::stage {
namespace {

// The origin cuts at the first keyframe after a second. With an interval of a second, an extra keyframe at a change of
// scene therefore makes a longer segment, but never one of two seconds.
constexpr double long_segment_seconds = 1.99;

// A player has a buffer of about two seconds. With these values a steady speed below 0.92 is slow, and the warning ends
// about half a minute after the encoder has recovered.
constexpr double lag_memory_seconds = 30;
constexpr double slow_lag_seconds = 2.5;
constexpr double recovered_lag_seconds = 1.25;
constexpr double max_lag_seconds = 4;

// Dropped frames make a long segment now and then, so long ones must fill most of the playlist. A long interval is then
// reported until no long segment is left.
std::optional<double> estimate_keyframe_interval(
    std::optional<double> before, std::span<const playlist_segment> segments)
{
    std::vector<double> long_durations;
    double long_seconds = 0;
    double short_seconds = 0;
    for (const auto& segment : segments) {
        const bool is_long = segment.seconds >= long_segment_seconds;
        (is_long ? long_seconds : short_seconds) += segment.seconds;
        if (is_long)
            long_durations.push_back(segment.seconds);
    }
    const bool had_long_interval = before > 1.0;
    if (long_seconds > short_seconds && long_seconds >= 2 * long_segment_seconds) {
        std::ranges::sort(long_durations);
        return long_durations[(long_durations.size() - 1) / 2];
    }
    const bool is_frequent =
        segments.size() >= 2 && (had_long_interval ? long_durations.empty() : short_seconds > long_seconds);
    return is_frequent ? std::optional(1.0) : before;
}

} // namespace

encoder_timing assess_timing(const encoder_timing& before, std::span<const playlist_segment> segments)
{
    auto out = before;
    out.keyframe_seconds = estimate_keyframe_interval(before.keyframe_seconds, segments);
    for (std::size_t i = 1; i < segments.size(); ++i) {
        if (segments[i].began_ms <= before.last_segment_ms || segments[i].follows_break)
            continue;
        const double elapsed = static_cast<double>(segments[i].began_ms - segments[i - 1].began_ms) / 1000;
        const double decayed_lag = out.lag_seconds * std::exp(-std::max(elapsed, 0.0) / lag_memory_seconds);
        out.lag_seconds = std::clamp(decayed_lag + elapsed - segments[i - 1].seconds, 0.0, max_lag_seconds);
        out.last_segment_ms = segments[i].began_ms;
    }
    // After a hiccup of the network the video catches up at once, so the lag must outlast a further segment.
    if (out.last_segment_ms != before.last_segment_ms)
        out.is_slow = before.is_slow ? out.lag_seconds >= recovered_lag_seconds
                                     : std::min(before.lag_seconds, out.lag_seconds) >= slow_lag_seconds;
    return out;
}

} // namespace coursegate::stage
