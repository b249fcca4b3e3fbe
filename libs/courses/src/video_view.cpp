#include "coursegate/courses/video_view.hpp"

#include <algorithm>
#include <cstdio>

namespace coursegate::courses {
namespace {

const trail_watching* watch_progress_of(const access_trail& t, int part)
{
    const auto found = std::find_if(
        t.watching.begin(), t.watching.end(), [part](const trail_watching& w) { return w.part == part; });
    return found == t.watching.end() ? nullptr : &*found;
}

} // namespace

video_view make_video_view(const access_trail& t, bool is_open)
{
    video_view out;
    const media_part* next = nullptr;
    bool knows_length = true;
    for (const auto& m : t.media) {
        knows_length = knows_length && m.seconds.has_value();
        out.seconds += m.seconds.value_or(0);
        const auto* w = watch_progress_of(t, m.part);
        if (next == nullptr && (w == nullptr || !w->to_the_end))
            next = &m;
        if (next == nullptr)
            out.elapsed += m.seconds.value_or(0);
    }
    if (!knows_length)
        out.seconds = 0;
    out.is_watched = !t.media.empty() && next == nullptr;
    if (next == nullptr && !t.media.empty())
        next = &t.media.front();
    if (next == nullptr)
        return out;
    out.part = next->part;
    if (const auto* w = watch_progress_of(t, next->part); w != nullptr && !w->to_the_end)
        out.position = w->position;
    out.elapsed += out.position;
    if (is_open)
        out.poster = next->poster;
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
