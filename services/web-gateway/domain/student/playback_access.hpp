// Who may watch a part of a lesson now, and for how long a link to it works.
#pragma once

#include "domain/course.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/texts/localizer.hpp"

#include <chrono>

namespace coursegate::web_gateway {

// A play link redirects the player's iframe to Boomstream once (handlers/student/player.hpp).
inline constexpr std::chrono::seconds play_link_ttl{60};

// Returns the part if the student may watch the lesson and has a working code for this video, even while another
// part still waits for its code. Else nullptr.
const media_part* watchable_part(const access_trail& trail, int part);

// Whether the student may watch a part that they have not yet seen to its end.
bool has_unwatched_part(const access_trail& trail);

// The part's own title, or else "Part 2", or the lesson's name if it is the only part.
std::string title_of_part(const texts::localizer& tr, const access_trail& trail, const media_part& part);

} // namespace coursegate::web_gateway
