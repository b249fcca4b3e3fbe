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

// A grant loses a scope while that scope's buyer belongs to another course that it may not share with
// (shared_buyers.hpp). No event announces the end of that, so the student is planned again with exponential backoff:
// each delay equals the time waited so far. The backoff is needed because a course that names another author's
// subscription waits forever.
std::optional<base::time_point> recheck_for_missing_scope(
    const wanted_grant& wanted_grant, const grant& planned_row, base::time_point now)
{
    if (planned_row.scopes == wanted_grant.row.scopes)
        return std::nullopt;
    const auto waited = now - std::min(planned_row.queued_at, now);
    return now + waited + 1s;
}

// Whether this very plan may have made a replacement video playable. The old video is removed only by a plan that
// starts with the new one playing (outgoing_videos.hpp). Normally Boomstream's response triggers that plan. But if the
// new video uses a buyer that exists already, there is no call and no response, so the caller schedules a recheck.
bool has_made_successor_playable(
    const plan_facts& facts, const grant_targets& targets, const grant_map& grants_after)
{
    const auto has_new_scopes = [&](const wanted_grant& wanted) {
        const auto key = wanted.row.key();
        return grants_after.at(key).playable_scopes !=
               value_or_empty(facts.current_grants, key).playable_scopes;
    };
    return std::ranges::any_of(targets.wanted, &wanted_grant::awaits_successor) &&
           std::ranges::any_of(targets.wanted, has_new_scopes);
}

// When to plan the student again: the earliest future change that no event will announce.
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
    for (const auto& wanted : targets.wanted)
        recheck_at(recheck_for_missing_scope(wanted, grants_after.at(wanted.row.key()), facts.now));
    if (has_made_successor_playable(facts, targets, grants_after))
        recheck_at(facts.now + 1s);
    return earliest;
}

} // namespace

plan plan_student(
    const student_record& student, const course_map& courses, base::time_point now, const id_source& new_id)
{
    const plan_facts facts{student, courses, now, refresh_grants(student.grants, student.buyers, now)};

    // What the student should have: lessons, then their grants, then the buyers of those.
    held_lessons_by_course held_lessons;
    for (const auto& [course_id, course] : courses)
        held_lessons[course_id] =
            courses::replay_unlocks(student.progress_in(course_id).history, course->moves);
    const auto lessons = decide_lessons(facts, held_lessons);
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
