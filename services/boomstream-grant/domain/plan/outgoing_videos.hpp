// When an author replaces a video, or moves it to another lesson or subscription, the old one is *outgoing* and the new
// one is its *successor*. A student keeps the outgoing video until the successor plays for them. See
// docs/development/decisions/0110-earned-videos.md.
#pragma once

#include "domain/plan/decide_lessons.hpp"

namespace coursegate::boomstream_grant {

// Adds to `wanted_row` the videos of `existing` whose successors do not play yet, with their scopes. Returns whether there are
// any.
bool keep_outgoing_videos(
    const plan_facts& facts, const lesson_decisions& lessons, const grant& existing, grant& wanted_row);

} // namespace coursegate::boomstream_grant
