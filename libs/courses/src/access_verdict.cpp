// A verdict is two tables, in each of which the first match wins. find_basis() says what unlocks the lesson, and
// decide_status() what the student gets for it now. The next lesson sees only the first, so a lesson that has expired
// does not hold back a bought one that follows it.
#include "coursegate/courses/access_verdict.hpp"

#include "lesson_rule.hpp"

#include <algorithm>

namespace coursegate::courses {
namespace {

// --- The tables' conditions ---

// Teachers, and students who joined before the reservation, need not buy. Nobody is asked to buy a lesson or a course
// that would not unlock then.
bool is_purchase_required(const lesson_context& context)
{
    const auto& [course, lesson, student, facts, now] = context;
    if (!course.reserved || lesson.is_removed || student.has_left || student.teaches)
        return false;
    const bool joined_earlier = student.joined_at && *student.joined_at < course.reserved->since;
    return !joined_earlier && std::ranges::count(course.reserved->free_lessons, lesson.lesson_id) == 0;
}

// One for the whole course does not unlock a lesson that has left the course. One for a lesson follows its video.
bool covers_lesson(const entitlement& candidate, const lesson_context& context)
{
    const auto& [course, lesson, student, facts, now] = context;
    if (candidate.lesson_id == 0)
        return !lesson.is_removed || facts.is_held_by_entitlement;
    const bool had_its_video = (facts.is_held_by_entitlement || facts.has_moved) &&
                               std::ranges::count(lesson.former_lesson_ids, candidate.lesson_id) > 0;
    return candidate.lesson_id == lesson.lesson_id || had_its_video;
}

enum class entitlement_kind
{
    immediate,
    follows_rules,
};

// The index of the lesson's active entitlement that lasts longest.
std::optional<std::size_t> find_entitlement(const lesson_context& context, entitlement_kind kind)
{
    const auto& all = context.student.entitlements;
    const auto end_of = [&](std::size_t i) { return all[i].until.value_or(base::time_point::max()); };
    std::optional<std::size_t> longest;
    for (std::size_t i = 0; i < all.size(); ++i)
        if (all[i].follows_unlock_rules == (kind == entitlement_kind::follows_rules) &&
            all[i].is_active_at(context.now) && covers_lesson(all[i], context) &&
            (!longest || end_of(i) > end_of(*longest)))
            longest = i;
    return longest;
}

bool is_held(const lesson_status& facts)
{
    return facts.confirmed || facts.is_held_permanently || facts.is_held_by_entitlement || facts.has_moved;
}

// A pause holds back only a lesson that would be new to the student.
std::optional<reason> missing_prerequisite(const lesson_context& context, bool has_basis)
{
    const auto& [course, lesson, student, facts, now] = context;
    if (!lesson.has_video)
        return reason::no_video;
    if (!lesson.names_subscription && !course.default_subscription)
        return reason::no_subscription;
    if (!student.has_account)
        return reason::no_account;
    if (!student.has_code)
        return reason::no_code;
    if (course.state == course_state::paused && !(has_basis && is_held(facts)))
        return reason::course_paused;
    return std::nullopt;
}

// Whether a pause or a date would hold the lesson back if the student had not had it already. boomstream-grant sends a
// paused course's calls only for the reason stays_open, and pages must not name the date while the grant waits.
bool is_only_kept(const lesson_context& context, const ruling& found)
{
    const auto& [course, lesson, student, facts, now] = context;
    const bool is_early = is_after(lesson.not_before, now) || is_after(lesson.begins_at, now);
    const bool ignores_dates = found.entitlement || found.reason == reason::granted_manually;
    return course.state == course_state::paused || (facts.has_moved && is_early && !ignores_dates);
}

// --- The first table: what unlocks the lesson ---

// A lesson that only an entitlement unlocks does not unlock the next one, or buying it would give both.
ruling find_basis(const lesson_context& context, const ruling* previous)
{
    const auto& facts = context.facts;
    const auto rule = apply_rule_and_date(context, previous);
    const auto immediate = find_entitlement(context, entitlement_kind::immediate);
    const auto entitlement =
        immediate ? immediate : find_entitlement(context, entitlement_kind::follows_rules);
    const bool needs_purchase = is_purchase_required(context);
    // A manual grant is not announced until its video can play, so the next lesson waits as long.
    const bool can_play = facts.confirmed || !missing_prerequisite(context, /*has_basis=*/true);

    if (facts.manual == manual_override::locked)
        return {.reason = reason::locked_manually};
    if (rule.unlocks && !needs_purchase)
        return rule;
    if (rule.unlocks && entitlement)
        return {.unlocks = true, .reason = rule.reason, .unlocks_next = true, .entitlement = entitlement};
    if (immediate)
        return {.unlocks = true, .reason = reason::entitled, .entitlement = immediate};
    if (facts.is_held_by_entitlement && entitlement)
        return {.unlocks = true, .reason = reason::stays_open, .entitlement = entitlement};
    if (facts.manual == manual_override::granted)
        return {.unlocks = true, .reason = reason::granted_manually, .unlocks_next = can_play};
    if (facts.is_held_permanently)
        return {.unlocks = true, .reason = reason::stays_open, .unlocks_next = true};
    if (needs_purchase && !entitlement) // a free or bought lesson may still follow it
        return {.reason = reason::purchase_required, .unlocks_next = rule.unlocks, .opens_at = rule.opens_at};
    return rule;
}

// --- The second table: what the student gets ---

verdict decide_status(
    const lesson_context& context, const ruling& found, std::optional<reason> missing, bool has_expired)
{
    const auto& facts = context.facts;
    const bool has_lost_access = !found.unlocks && (facts.is_held_by_entitlement || facts.has_lost_access);

    if (found.reason == reason::locked_manually)
        return {.reason = reason::locked_manually};
    if (context.student.is_closed) // reopening must not bring back what an entitlement has lost meanwhile
        return {.reason = reason::course_closed, .has_lost_access = has_lost_access && !has_expired};
    if (has_expired)
        return {.reason = reason::access_ended};
    if (!found.unlocks)
        return {.reason = found.reason,
            .has_lost_access = has_lost_access,
            .opens_at = found.opens_at,
            .not_before = found.not_before};
    if (missing && !facts.confirmed)
        return {.reason = *missing, .basis = found.reason, .entitlement = found.entitlement};
    if (missing || is_only_kept(context, found))
        return {.open = true,
            .reason = reason::stays_open,
            .basis = found.reason,
            .entitlement = found.entitlement};
    return {.open = true, .reason = found.reason, .basis = found.reason, .entitlement = found.entitlement};
}

} // namespace

std::optional<base::time_point> end_of_access(const course& course, std::optional<base::time_point> own_end,
    const std::vector<entitlement>& entitlements, std::int64_t lesson_id, base::time_point now)
{
    const auto outlasts = [&](const entitlement& candidate) {
        return (candidate.lesson_id == 0 || candidate.lesson_id == lesson_id) &&
               candidate.is_active_at(std::max(*own_end, now));
    };
    while (own_end) {
        const auto longer = std::ranges::find_if(entitlements, outlasts);
        if (longer == entitlements.end())
            return course.access_until ? std::min(*course.access_until, *own_end) : *own_end;
        own_end = longer->until;
    }
    return course.access_until;
}

std::vector<verdict> evaluate_access(const course& course, const std::vector<unlock_conditions>& lessons,
    const student_status& student, base::time_point now)
{
    std::vector<verdict> verdicts;
    verdicts.reserve(lessons.size());
    std::optional<std::size_t> previous;
    ruling previous_ruling;
    for (std::size_t i = 0; i < lessons.size(); ++i) {
        const lesson_context context{course, lessons[i], student, student.lessons[i], now};
        const auto found = find_basis(context, previous ? &previous_ruling : nullptr);
        const auto missing = missing_prerequisite(context, found.unlocks);
        const auto ends_at =
            end_of_access(course, student.own_end, student.entitlements, lessons[i].lesson_id, now);

        auto& verdict =
            verdicts.emplace_back(decide_status(context, found, missing, ends_at && *ends_at <= now));
        verdict.missing = missing;
        verdict.previous = previous;
        verdict.ends_at = ends_at;
        if (!lessons[i].is_removed) { // a vanished lesson is never the previous lesson
            previous = i;
            previous_ruling = found;
        }
    }
    return verdicts;
}

} // namespace coursegate::courses
