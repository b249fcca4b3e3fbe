#include "coursegate/courses/video_view.hpp"

#include <algorithm>
#include <cstdio>

namespace coursegate::courses {
namespace {

const trail_watching* watch_progress_of(const access_trail& trail, int part)
{
    const auto found = std::find_if(trail.watching.begin(), trail.watching.end(),
        [part](const trail_watching& w) { return w.part == part; });
    return found == trail.watching.end() ? nullptr : &*found;
}

bool has_ended(const access_trail& trail, const media_part& video)
{
    const auto* progress = watch_progress_of(trail, video.part);
    return progress != nullptr && progress->to_the_end;
}

// The part that the student has left in its middle, else the first that they have not finished. A second viewing goes
// on with the part after the last one seen. The lesson must have a part.
const media_part& part_to_watch(const access_trail& trail)
{
    const trail_watching* latest = nullptr;
    auto last_seen = trail.media.end();
    for (auto video = trail.media.begin(); video != trail.media.end(); ++video) {
        const auto* progress = watch_progress_of(trail, video->part);
        if (progress != nullptr && (latest == nullptr || progress->last_at >= latest->last_at)) {
            latest = progress;
            last_seen = video;
        }
    }
    if (latest != nullptr && latest->position > 0)
        return *last_seen;
    for (const auto& video : trail.media)
        if (!has_ended(trail, video))
            return video;
    return last_seen + 1 == trail.media.end() ? trail.media.front() : *(last_seen + 1);
}

} // namespace

video_view make_video_view(const access_trail& trail, bool is_open)
{
    video_view out;
    if (trail.media.empty())
        return out;
    const auto& next = part_to_watch(trail);
    out.part = next.part;
    if (const auto* progress = watch_progress_of(trail, next.part))
        out.elapsed = out.position = progress->position;
    for (const auto& video : trail.media) {
        out.seconds += video.seconds.value_or(0);
        if (video.part < next.part)
            out.elapsed += video.seconds.value_or(0);
    }
    if (std::ranges::any_of(trail.media, [](const media_part& video) { return !video.seconds; }))
        out.seconds = 0;
    out.is_watched =
        std::ranges::all_of(trail.media, [&](const media_part& video) { return has_ended(trail, video); });
    if (is_open)
        out.poster = next.poster;
    return out;
}

std::string format_video_time(int seconds)
{
    char out[32];
    if (seconds < 3600)
        std::snprintf(out, sizeof out, "%d:%02d", seconds / 60, seconds % 60);
    else
        std::snprintf(out, sizeof out, "%d:%02d:%02d", seconds / 3600, seconds / 60 % 60, seconds % 60);
    return out;
}

} // namespace coursegate::courses
