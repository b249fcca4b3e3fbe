#include "domain/student/watch_history.hpp"

#include "coursegate/courses/recording_length.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// A student who leaves during the outro has watched the video to its end.
int outro_seconds(int length)
{
    return std::clamp(length / 20, 5, 60);
}

} // namespace

int resume_position(const watched_part& whole, int length)
{
    return courses::is_other_recording(whole.length, length) ? 0 : whole.position;
}

bool apply_heartbeat(watched_part& whole, playback_session& one, const player_heartbeat& beat)
{
    const int played = std::min(beat.played, one.elapsed + heartbeat_seconds);
    if (played <= one.counted)
        return false;
    whole.played += played - one.counted;
    one.counted = played;
    const bool is_at_end = beat.length > 0 && beat.position >= beat.length - outro_seconds(beat.length);
    whole.position = is_at_end ? 0 : std::max(0, beat.position);
    whole.length = beat.length;
    whole.to_the_end = whole.to_the_end || is_at_end;
    return true;
}

} // namespace coursegate::web_gateway
