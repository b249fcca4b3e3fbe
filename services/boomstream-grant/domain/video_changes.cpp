// Replacing a video, or moving it to another lesson or subscription, takes nothing from a student before its
// successor works for them.
#include "domain/planner.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {
namespace {

bool plays_video(const coverage& covers, const std::string& video)
{
    return covers.is_scope_open(video) || (covers.is_scope_open(whole_group) && covers.has_video(video));
}

// The former lesson may have other terms, such as a purchase. So only the new one says whether the video may play.
bool may_keep_video(const lesson_decision& new_place)
{
    return new_place.open || new_place.lacks == reason::no_subscription;
}

} // namespace

bool is_version_of(const courses::media_part& part, const std::string& video)
{
    return part.boom_media == video || std::ranges::count(part.previous_videos, video) > 0;
}

bool was_moved_from(const courses::media_part& part, std::int64_t lesson_id)
{
    return std::ranges::count(part.former_lesson_ids, lesson_id) > 0;
}

bool planner::has_video_in_lesson(const course_settings& course, const courses::media_part& part) const
{
    const auto& subscription = part.subscription_code ? part.subscription_code : course.default_subscription;
    return std::ranges::any_of(student_.grants, [&](const grant& stored) {
        return stored.course_id == course.id && stored.lesson_id == part.lesson_id &&
               stored.subscription == subscription &&
               (stored.covers.is_scope_open(part.boom_media) || stored.covers.is_scope_open(whole_group));
    });
}

void planner::keep_outgoing_videos(planned_grant& planned, coverage& next) const
{
    const auto& course = *courses_.at(planned.course_id);
    const auto keep = [&](const std::string& video) {
        const bool has_own_buyer = plays_video(planned.covers, video) ? planned.covers.is_scope_open(video)
                                                                      : planned.covers.needs_scope(video);
        const auto scope = has_own_buyer ? video : whole_group;
        if (!next.needs_scope(scope))
            next.scopes.push_back(scope);
        next.videos.push_back(video);
        planned.keeps_outgoing_video = true;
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
                const bool is_moved =
                    (lesson_id == planned.lesson_id || was_moved_from(part, planned.lesson_id)) &&
                    is_version_of(part, video) && may_keep_video(decided_.at({course.id, lesson_id}));
                if ((is_replaced && !part.was_ready) ||
                    ((is_replaced || is_moved) && !has_video_in_lesson(course, part)))
                    keep(video);
            }
    }
}

} // namespace coursegate::boomstream_grant
