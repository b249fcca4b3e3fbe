#include "domain/student/playback_access.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

const media_part* watchable_part(const access_trail& trail, int part)
{
    if (!trail.verdict.open && stage_of(trail) != stage::open)
        return nullptr;
    const auto found = std::find_if(
        trail.media.begin(), trail.media.end(), [&](const media_part& video) { return video.part == part; });
    return found == trail.media.end() || playing_grant(trail, *found) == nullptr ? nullptr : &*found;
}

bool has_unwatched_part(const access_trail& trail)
{
    return std::ranges::any_of(trail.media, [&](const media_part& video) {
        return watchable_part(trail, video.part) != nullptr &&
               std::ranges::none_of(trail.watching,
                   [&](const auto& seen) { return seen.part == video.part && seen.to_the_end; });
    });
}

std::string title_of_part(const texts::localizer& tr, const access_trail& trail, const media_part& part)
{
    if (!part.title.empty())
        return part.title;
    return trail.media.size() > 1
               ? tr.text(texts::msg("Part {number}"), {{"number", std::to_string(part.part)}})
               : trail.lesson.name();
}

} // namespace coursegate::web_gateway
