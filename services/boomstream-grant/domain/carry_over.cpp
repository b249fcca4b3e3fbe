// Access follows a video to another lesson, and a student to another account. Until a grant is confirmed there, the
// lesson's decision remembers the access: a closure, an expiry or a missing video withdraws a waiting grant.
#include "domain/planner.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {
namespace {

carry_over terms_of(const std::string& entitled_by)
{
    return entitled_by.empty() ? carry_over::earned : carry_over::entitled;
}

bool is_in_force(const grant& stored)
{
    return stored.state != grant_state::revoked && !stored.closing;
}

bool has_version_of(const std::vector<std::string>& videos, const courses::media_part& part)
{
    return std::ranges::any_of(videos, [&](const std::string& video) { return is_version_of(part, video); });
}

void carry(access_history& history, std::int64_t lesson_id, carry_over terms, base::time_point since = {})
{
    if (terms == carry_over::none)
        return;
    auto& access = history.access_to(lesson_id, since);
    (terms == carry_over::earned ? access.is_held_permanently : access.is_held_by_entitlement) = true;
    history.carried[lesson_id] = std::max(history.carried[lesson_id], terms);
}

} // namespace

void planner::carry_over_access(const course_settings& course, access_history& history) const
{
    for (const auto& [key, last] : student_.decisions)
        if (key.first == course.id)
            carry(history, key.second, last.carried);
    for (const auto& [lesson_id, parts] : course.media)
        for (const auto& part : parts)
            if (!part.former_lesson_ids.empty() && !has_video_in_lesson(course, part))
                follow_moved_video(course, part, history);
}

// This happens once for each student, because the former lesson's grant and decision then give the video up.
void planner::follow_moved_video(
    const course_settings& course, const courses::media_part& part, access_history& history) const
{
    for (const auto& stored : student_.grants)
        if (stored.course_id == course.id && was_moved_from(part, stored.lesson_id) && is_in_force(stored) &&
            has_version_of(stored.covers.videos, part))
            carry(history, part.lesson_id, terms_of(stored.entitled_by), stored.queued_at);
    const auto& former_videos = progress_in(course.id).former_videos;
    for (const auto former_id : part.former_lesson_ids) {
        const auto last = student_.decisions.find({course.id, former_id});
        const auto brought = former_videos.find(former_id);
        if ((last != student_.decisions.end() && has_version_of(last->second.awaited_videos, part)) ||
            (brought != former_videos.end() && has_version_of(brought->second, part)))
            carry(history, part.lesson_id, terms_without_restrictions(course, former_id, history));
    }
}

carry_over planner::terms_without_restrictions(
    course_settings course, std::int64_t lesson_id, const access_history& history) const
{
    auto done = progress_in(course.id);
    course.access_until.reset();
    done.own_end.reset();
    done.is_closed = false;
    for (const auto& decision : decide_lesson_access(course, &student_.who, done, history, now_))
        if (decision.lesson_id == lesson_id && (decision.open || decision.lacks))
            return terms_of(decision.entitled_by);
    return carry_over::none;
}

bool planner::has_confirmed_grant(const lesson_key& key, carry_over at_least) const
{
    return std::ranges::any_of(student_.grants, [&](const grant& stored) {
        return lesson_key(stored.course_id, stored.lesson_id) == key && is_in_force(stored) &&
               stored.state == grant_state::confirmed && terms_of(stored.entitled_by) >= at_least;
    });
}

void planner::remember_carry_over(const course_settings& course, const lesson_decision& decision,
    const access_history& history, published_verdict& verdict) const
{
    if (!student_.who.has_code || decision.has_lost_access)
        return;
    const lesson_key key{course.id, decision.lesson_id};
    const auto carried = history.carried.find(decision.lesson_id);
    if (carried != history.carried.end() && !has_confirmed_grant(key, carried->second))
        verdict.carried = carried->second;
    const bool is_of_former_account = progress_in(course.id).moved_lessons.contains(decision.lesson_id) &&
                                      !has_confirmed_grant(key, carry_over::entitled);
    // A manual grant is remembered by its request, which can still be undone.
    if (is_of_former_account && decision.open && decision.grant_cause != cause::manual)
        verdict.carried = std::max(verdict.carried, terms_of(decision.entitled_by));
    if (verdict.carried != carry_over::none || is_of_former_account)
        verdict.awaited_videos = course.videos_of(decision.lesson_id);
}

} // namespace coursegate::boomstream_grant
