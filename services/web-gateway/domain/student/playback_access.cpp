#include "domain/student/playback_access.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

const media_part* watchable_part(const access_trail& t, int part)
{
    if (!t.current_verdict.open && stage_of(t) != stage::open)
        return nullptr;
    const auto found =
        std::find_if(t.media.begin(), t.media.end(), [&](const media_part& m) { return m.part == part; });
    return found == t.media.end() || playing_grant(t, *found) == nullptr ? nullptr : &*found;
}

bool has_unwatched_part(const access_trail& t)
{
    return std::ranges::any_of(t.media, [&](const media_part& video) {
        return watchable_part(t, video.part) != nullptr &&
               std::ranges::none_of(
                   t.watching, [&](const auto& seen) { return seen.part == video.part && seen.to_the_end; });
    });
}

std::string title_of_part(const texts::localizer& tr, const access_trail& t, const media_part& part)
{
    if (!part.title.empty())
        return part.title;
    return t.media.size() > 1 ? tr.text(texts::say("Part {number}"), {{"number", std::to_string(part.part)}})
                              : t.lesson.name();
}

} // namespace coursegate::web_gateway
