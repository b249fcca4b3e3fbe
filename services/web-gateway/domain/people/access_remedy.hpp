// What staff can do for a student who cannot watch a lesson's video.
#pragma once

#include "coursegate/courses/access_trail.hpp"

namespace coursegate::web_gateway {

enum class access_remedy
{
    none,    // nothing to do: the video is being unlocked
    preview, // no cause is known, so staff should try the video themselves
    unlock,
    review_student, // an expiry date, a purchase or the account is the cause
    reopen_course,
    allow_devices,
    add_video,
    replace_video,
    add_to_subscription,
    edit_rule,
    edit_settings,
    resume_course,
    review_failure,
};

access_remedy remedy_for(const courses::access_trail& trail, courses::stage stage);

} // namespace coursegate::web_gateway
