#include "domain/plan/diff_unlocks.hpp"

#include <set>

namespace coursegate::boomstream_grant {
namespace {

using courses::unlock;

// Whether `recorded` keeps the lesson in every case in which `earned` would.
bool subsumes(const unlock& recorded, const unlock& earned)
{
    if (recorded.stepik_user_id != earned.stepik_user_id || recorded.request_id != earned.request_id)
        return false;
    return recorded.is_permanent() ||
           (!earned.is_permanent() && recorded.lesson_id == earned.lesson_id &&
               (recorded.basis != reason::entitled || earned.basis == reason::entitled));
}

// Whether new unlocks of the lesson are binding at once. Otherwise they become so when its first call is claimed
// (storage/calls/claim_calls.cpp).
bool is_lesson_sent(const lesson_decision& lesson, const grant_map& grants)
{
    return std::ranges::any_of(grants_of(grants, lesson.key),
               [](const grant& row) { return row.is_active() && !row.awaits_call(); }) ||
           std::ranges::any_of(lesson.held.unlocks,
               [](const unlock& held_unlock) { return held_unlock.is_sent && held_unlock.is_permanent(); });
}

// Adds the unlocks that the lesson lacks, and returns the ids of the recorded ones that are still earned.
std::set<std::int64_t> record_earned(const lesson_decision& lesson, bool is_sent, unlock_changes& changes)
{
    std::set<std::int64_t> still_earned;
    for (auto earned : lesson.verdict.earned) {
        earned.is_sent = is_sent;
        // A sent unlock may give more than is earned now. An unsent one is kept only if it gives exactly that.
        const auto recorded = std::ranges::find_if(lesson.held.unlocks, [&](const unlock& held_unlock) {
            return subsumes(held_unlock, earned) &&
                   (held_unlock.is_sent || (!is_sent && subsumes(earned, held_unlock)));
        });
        if (recorded == lesson.held.unlocks.end())
            changes.added.push_back({lesson.key.course_id, std::move(earned)});
        else
            still_earned.insert(recorded->id);
    }
    return still_earned;
}

} // namespace

unlock_changes diff_unlocks(
    const plan_facts& facts, const lesson_decisions& lessons, const grant_map& grants_after)
{
    unlock_changes changes;
    std::set<std::int64_t> counted, still_earned;
    for (const auto& lesson : lessons) {
        for (const auto& held_unlock : lesson.held.unlocks)
            if (held_unlock.is_sent)
                counted.insert(held_unlock.id);
        if (!videos_to_deliver(*facts.courses.at(lesson.key.course_id), lesson).empty())
            still_earned.merge(record_earned(lesson, is_lesson_sent(lesson, grants_after), changes));
    }
    for (const auto course_id : facts.courses | std::views::keys)
        for (const auto& stored : facts.student.progress_in(course_id).history.unlocks) {
            if (stored.is_sent)
                continue;
            if (counted.contains(stored.id))
                changes.sent.push_back(stored.id);
            else if (!still_earned.contains(stored.id))
                changes.withdrawn.push_back(stored.id);
        }
    return changes;
}

} // namespace coursegate::boomstream_grant
