#include "domain/plan/outgoing_videos.hpp"

namespace coursegate::boomstream_grant {
namespace {

bool plays_in_its_lesson(
    const plan_facts& facts, const course_settings& course, const courses::media_part& part)
{
    const auto& subscription = course.subscription_of(part);
    const auto* delivering =
        subscription ? find_value(facts.grants, {{course.id, part.lesson_id}, *subscription}) : nullptr;
    return delivering && (delivering->plays_scope(part.boom_media) || delivering->plays_scope(whole_group));
}

// Whether `part` has taken the place of the grant's `video`, and does not play yet.
bool is_unfinished_successor(const plan_facts& facts, const lesson_decisions& lessons, const grant& stored,
    const std::string& video, const courses::media_part& part)
{
    const bool is_newer_version = std::ranges::count(part.previous_videos, video) > 0;
    const bool is_in_same_lesson = part.lesson_id == stored.lesson_id;
    const bool is_replaced = is_in_same_lesson && is_newer_version;
    // It was kept beside its replacement, and stays while a lost buyer is being added again.
    const bool was_kept = is_replaced && stored.is_confirmed() && stored.has_video(part.boom_media) &&
                          (stored.has_scope(video) || stored.has_scope(whole_group));
    if (!stored.plays_video(video) && !was_kept)
        return false;
    const auto& course = *facts.courses.at(stored.course_id);
    if (is_replaced)
        return !part.was_ready || !plays_in_its_lesson(facts, course, part);

    const bool is_moved =
        (part.boom_media == video || is_newer_version) &&
        (is_in_same_lesson || std::ranges::count(part.former_lesson_ids, stored.lesson_id) > 0);
    if (!is_moved || plays_in_its_lesson(facts, course, part))
        return false;
    // The former lesson may have other terms, such as a purchase. So only the new one says whether the video may play.
    const auto& verdict = find_decision(lessons, {course.id, part.lesson_id})->verdict;
    return verdict.open || (verdict.basis && verdict.missing == reason::no_subscription);
}

} // namespace

bool keep_outgoing_videos(
    const plan_facts& facts, const lesson_decisions& lessons, const grant& stored, grant& wanted)
{
    if (facts.student.progress_in(stored.course_id).closed_at)
        return false;
    bool has_kept = false;
    for (const auto& video : stored.videos) {
        const auto is_successor = [&](const courses::media_part& part) {
            return is_unfinished_successor(facts, lessons, stored, video, part);
        };
        auto parts = facts.courses.at(stored.course_id)->media | std::views::values | std::views::join;
        if (wanted.has_video(video) || std::ranges::none_of(parts, is_successor))
            continue;
        const bool has_own_buyer =
            stored.plays_video(video) ? stored.plays_scope(video) : stored.has_scope(video);
        if (const auto scope = has_own_buyer ? video : whole_group; !wanted.has_scope(scope))
            wanted.scopes.push_back(scope);
        wanted.videos.push_back(video);
        has_kept = true;
    }
    return has_kept;
}

} // namespace coursegate::boomstream_grant
