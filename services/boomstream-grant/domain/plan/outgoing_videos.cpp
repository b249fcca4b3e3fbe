#include "domain/plan/outgoing_videos.hpp"

namespace coursegate::boomstream_grant {
namespace {

bool plays_in_its_lesson(const plan_facts& facts, std::int64_t course_id, const courses::media_part& part)
{
    const auto& subscription = facts.courses.at(course_id)->subscription_of(part);
    const auto* delivering =
        subscription ? find_value(facts.current_grants, {{course_id, part.lesson_id}, *subscription})
                     : nullptr;
    return delivering && (delivering->plays_scope(part.boom_media) || delivering->plays_scope(whole_group));
}

bool has_replaced(const courses::media_part& part, const std::string& video)
{
    return std::ranges::count(part.previous_videos, video) > 0;
}

// The author has replaced `video` with `part` in the grant's lesson. The old video stays until Boomstream has finished
// processing the new one, and the student's code for that is confirmed.
bool awaits_replacement(
    const plan_facts& facts, const grant& existing, const std::string& video, const courses::media_part& part)
{
    // Once a grant names both videos, the old one also stays while its lost buyer is being added again.
    const bool has_both_videos = existing.is_confirmed() && existing.has_video(part.boom_media) &&
                                 (existing.has_scope(video) || existing.has_scope(whole_group));
    return (existing.plays_video(video) || has_both_videos) &&
           (!part.was_ready || !plays_in_its_lesson(facts, existing.course_id, part));
}

// The author has moved `video` to `part`, in another lesson or subscription, and may have replaced it there. It stays in
// its former place until it plays in the new one.
bool awaits_move(const plan_facts& facts, const lesson_decisions& lessons, const grant& existing,
    const std::string& video, const courses::media_part& part)
{
    const bool is_from_this_lesson = part.lesson_id == existing.lesson_id ||
                                     std::ranges::count(part.former_lesson_ids, existing.lesson_id) > 0;
    const bool has_moved = is_from_this_lesson && (part.boom_media == video || has_replaced(part, video));
    if (!has_moved || !existing.plays_video(video) || plays_in_its_lesson(facts, existing.course_id, part))
        return false;
    // The former lesson may have other terms, such as a purchase. So only the new one says whether the video may play.
    const auto& verdict = find_decision(lessons, {existing.course_id, part.lesson_id})->verdict;
    return verdict.open || (verdict.basis && verdict.missing == reason::no_subscription);
}

// The video stays with the buyer through which it plays: its own, or a group's. The subscription's type does not tell,
// because the author may have corrected it since.
std::string scope_of_video(const grant& existing, const std::string& video)
{
    const bool has_own_buyer =
        existing.plays_video(video) ? existing.plays_scope(video) : existing.has_scope(video);
    return has_own_buyer ? video : whole_group;
}

} // namespace

bool keep_outgoing_videos(
    const plan_facts& facts, const lesson_decisions& lessons, const grant& existing, grant& wanted_row)
{
    if (facts.student.progress_in(existing.course_id).closed_at)
        return false;
    bool has_kept_video = false;
    for (const auto& video : existing.videos) {
        const auto is_awaited = [&](const courses::media_part& part) {
            return part.lesson_id == existing.lesson_id && has_replaced(part, video)
                       ? awaits_replacement(facts, existing, video, part)
                       : awaits_move(facts, lessons, existing, video, part);
        };
        auto parts = facts.courses.at(existing.course_id)->media | std::views::values | std::views::join;
        if (wanted_row.has_video(video) || std::ranges::none_of(parts, is_awaited))
            continue;
        if (const auto scope = scope_of_video(existing, video); !wanted_row.has_scope(scope))
            wanted_row.scopes.push_back(scope);
        wanted_row.videos.push_back(video);
        has_kept_video = true;
    }
    return has_kept_video;
}

} // namespace coursegate::boomstream_grant
