#include "domain/people/access_remedy.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

access_remedy remedy_for_video(const courses::access_trail& trail)
{
    for (const auto& part : trail.media) {
        if (!courses::is_unavailable(trail, part))
            continue;
        if (part.status == courses::video_status::missing)
            return access_remedy::replace_video;
        if (part.status == courses::video_status::not_in_subscription)
            return access_remedy::add_to_subscription;
    }
    return access_remedy::none;
}

} // namespace

access_remedy remedy_for(const courses::access_trail& trail, courses::stage stage)
{
    using enum courses::stage;
    switch (stage) {
    case open:
        return std::ranges::any_of(trail.grants, &courses::trail_grant::has_no_devices)
                   ? access_remedy::allow_devices
                   : access_remedy::preview;
    case video_unavailable:
        return remedy_for_video(trail);
    case course_paused:
        return trail.course.archived_at ? access_remedy::edit_settings : access_remedy::resume_course;
    case revoked:
    case no_stepik_account:
    case not_enrolled:
    case not_connected:
    case left_course:
    case teaches:
    case steps_missing:
    case waiting_for_review:
    case no_attempts_left:
    case tasks_not_open:
    case tasks_closed:
    case waits_for_days:
    case scheduled:
    case waits_for_previous:
    case waits_for_author:
        return access_remedy::unlock;
    case access_ended:
    case purchase_required:
    case no_code:
        return access_remedy::review_student;
    case course_closed:
        return access_remedy::reopen_course;
    case no_video:
        return access_remedy::add_video;
    case cannot_be_passed:
        return access_remedy::edit_rule;
    case no_subscription:
    case stepik_unreadable:
        return access_remedy::edit_settings;
    case retrying:
    case needs_author:
        return access_remedy::review_failure;
    case no_account:
    case not_in_course:
    case not_checked:
    case pending:
    case requested:
    case being_decided:
        break;
    }
    return access_remedy::none;
}

} // namespace coursegate::web_gateway
