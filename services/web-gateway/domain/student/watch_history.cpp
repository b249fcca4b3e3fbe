#include "domain/student/watch_history.hpp"

#include "coursegate/courses/recording_length.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// The outro is the last 5 % of a video, but from 5 to 60 seconds. A student who leaves during it counts as having
// watched to the end.
int outro_seconds(int length)
{
    return std::clamp(length / 20, 5, 60);
}

} // namespace

int resume_position(const watched_part& history, int length)
{
    return courses::is_other_recording(history.length, length) ? 0 : history.position;
}

bool apply_heartbeat(watched_part& history, playback_session& session, const player_heartbeat& beat)
{
    const int played = std::min(beat.played, session.elapsed + heartbeat_seconds);
    if (played <= session.counted)
        return false;
    history.played += played - session.counted;
    session.counted = played;
    const bool is_at_end = beat.length > 0 && beat.position >= beat.length - outro_seconds(beat.length);
    history.position = is_at_end ? 0 : std::max(0, beat.position);
    history.length = beat.length;
    history.to_the_end = history.to_the_end || is_at_end;
    return true;
}

} // namespace coursegate::web_gateway
