// Replacing or moving a video takes nothing from a student before its successor works for them.
#include "domain/planner.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {
namespace {

bool plays_video(const coverage& covers, const std::string& video)
{
    return covers.is_scope_open(video) || (covers.is_scope_open(whole_group) && covers.has_video(video));
}

bool is_suspended(const grant& stored)
{
    return stored.state == grant_state::confirmed && !stored.closing && stored.covers.is_suspended();
}

// Whether or not Boomstream has confirmed its code. What an entitlement gives follows that entitlement instead.
bool is_earned(const grant& stored)
{
    return stored.state != grant_state::revoked && !stored.closing && stored.entitled_by.empty();
}

bool is_version_of(const courses::media_part& part, const std::string& video)
{
    return part.boom_media == video || std::ranges::count(part.previous_videos, video) > 0;
}

bool was_moved_from(const courses::media_part& part, std::int64_t lesson_id)
{
    return std::ranges::count(part.former_lesson_ids, lesson_id) > 0;
}

bool has_earlier_access(const grant& stored, const courses::media_part& part)
{
    return was_moved_from(part, stored.lesson_id) &&
           std::ranges::any_of(stored.covers.videos, [&](const std::string& video) {
               return is_version_of(part, video) &&
                      (plays_video(stored.covers, video) || is_suspended(stored) || is_earned(stored));
           });
}

// A former grant without a working code gives the video up at once, so only the last decision remembers it.
bool awaits_moved_video(const student& learner, const grant& stored, const courses::media_part& part)
{
    const auto last = learner.decisions.find({stored.course_id, stored.lesson_id});
    return stored.lesson_id == part.lesson_id && awaits_request(stored.state) && is_earned(stored) &&
           last != learner.decisions.end() && last->second.why == to_string(reason::stays_open);
}

} // namespace

bool planner::has_video_in_lesson(const course_settings& course, const courses::media_part& part) const
{
    const auto& subscription = part.subscription_code ? part.subscription_code : course.default_subscription;
    return std::ranges::any_of(student_.grants, [&](const grant& stored) {
        return stored.course_id == course.id && stored.lesson_id == part.lesson_id &&
               stored.subscription == subscription &&
               (stored.covers.is_scope_open(part.boom_media) || stored.covers.is_scope_open(whole_group));
    });
}

// This happens once for each student, because the former lesson's grant then gives the video up.
void planner::inherit_moved_videos(const course_settings& course, access_history& history)
{
    for (const auto& [lesson_id, parts] : course.media)
        for (const auto& part : parts) {
            if (part.former_lesson_ids.empty() || has_video_in_lesson(course, part))
                continue;
            for (const auto& stored : student_.grants)
                if (stored.course_id == course.id &&
                    (has_earlier_access(stored, part) || awaits_moved_video(student_, stored, part)))
                {
                    auto& access = history.access_to(lesson_id, stored);
                    (stored.entitled_by.empty() ? access.is_granted : access.is_entitlement_only) = true;
                }
        }
}

void planner::keep_outgoing_videos(const planned_grant& planned, coverage& next) const
{
    const auto& course = *courses_.at(planned.course_id);
    const auto keep = [&](const std::string& video) {
        const bool has_own_buyer = plays_video(planned.covers, video) ? planned.covers.is_scope_open(video)
                                                                      : planned.covers.needs_scope(video);
        const auto scope = has_own_buyer ? video : whole_group;
        if (!next.needs_scope(scope))
            next.scopes.push_back(scope);
        next.videos.push_back(video);
    };
    for (const auto& video : planned.covers.videos) {
        if (next.has_video(video))
            continue;
        for (const auto& [lesson_id, parts] : course.media)
            for (const auto& part : parts) {
                const bool is_replaced =
                    lesson_id == planned.lesson_id && std::ranges::count(part.previous_videos, video) > 0;
                // It was kept beside its replacement, and stays while a lost buyer is being added again.
                const bool was_kept =
                    is_replaced && planned.is_active() && planned.state == grant_state::confirmed &&
                    planned.covers.has_video(part.boom_media) &&
                    (planned.covers.needs_scope(video) || planned.covers.needs_scope(whole_group));
                if (!was_kept && !plays_video(planned.covers, video))
                    continue;
                const bool is_moved = was_moved_from(part, planned.lesson_id) && is_version_of(part, video) &&
                                      decided_.at({course.id, lesson_id}).why != reason::locked_manually;
                if ((is_replaced && !part.was_ready) ||
                    ((is_replaced || is_moved) && !has_video_in_lesson(course, part)))
                    keep(video);
            }
    }
}

} // namespace coursegate::boomstream_grant
