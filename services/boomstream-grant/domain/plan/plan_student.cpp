#include "domain/plan/plan_student.hpp"

#include "domain/plan/grant_state.hpp"

namespace coursegate::boomstream_grant {
namespace {

using namespace std::chrono_literals;

std::map<lesson_key, published_verdict> changed_verdicts(
    const student_record& student, const lesson_decisions& lessons)
{
    std::map<lesson_key, published_verdict> changed;
    for (const auto& lesson : lessons)
        if (lesson.published != value_or_empty(student.verdicts, lesson.key))
            changed.emplace(lesson.key, lesson.published);
    return changed;
}

// No event announces these times.
std::optional<base::time_point> next_recheck(const plan_facts& facts, const lesson_decisions& lessons,
    const grant_targets& targets, const grant_map& grants_after)
{
    std::optional<base::time_point> earliest;
    const auto recheck_at = [&](std::optional<base::time_point> time) {
        if (time > facts.now && (!earliest || time < earliest))
            earliest = time;
    };
    for (const auto& [course_id, progress] : facts.student.progress) {
        recheck_at(progress.own_end);
        for (const auto& entitlement : progress.entitlements)
            recheck_at(entitlement.since > facts.now ? entitlement.since : entitlement.until);
    }
    for (const auto& lesson : lessons)
        recheck_at(lesson.verdict.opens_at);

    const bool awaits_successor = std::ranges::any_of(targets.wanted, &wanted_grant::awaits_successor);
    for (const auto& wanted : targets.wanted) {
        const auto key = wanted.row.key();
        const auto& after = grants_after.at(key);
        // It may not use another course's buyer. The pauses double, because that may never change.
        if (after.scopes != wanted.row.scopes)
            recheck_at(facts.now + (facts.now - std::min(after.queued_at, facts.now)) + 1s);
        // It plays without a call of its own, so no response will tell the video that it replaces to go.
        if (awaits_successor && after.playable_scopes != value_or_empty(facts.grants, key).playable_scopes)
            recheck_at(facts.now + 1s);
    }
    return earliest;
}

} // namespace

plan plan_student(
    const student_record& student, const course_map& courses, base::time_point now, const id_source& new_id)
{
    const plan_facts facts{student, courses, now, refresh_grants(student.grants, student.buyers, now)};

    // What the student should have: lessons, then their grants, then the buyers of those.
    held_lessons_by_course held;
    for (const auto& [course_id, course] : courses)
        held[course_id] = courses::replay_unlocks(student.progress_in(course_id).history, course->moves);
    const auto lessons = decide_lessons(facts, held);
    const auto grants = wanted_grants(facts, lessons);
    const auto buyers = wanted_buyers(facts, grants);

    // What must change for that, in the reverse order, because a grant's state follows from its buyers.
    plan changes;
    changes.buyers = diff_buyers(facts, buyers, new_id);
    changes.grants = diff_grants(facts, grants, buyers, changes.buyers, new_id);
    changes.unlocks = diff_unlocks(facts, lessons, changes.grants.after);
    changes.verdicts = changed_verdicts(student, lessons);
    changes.responses = respond_to_requests(facts, lessons, changes.grants.after, changes.buyers);
    changes.recheck_at = next_recheck(facts, lessons, grants, changes.grants.after);
    return changes;
}

} // namespace coursegate::boomstream_grant
