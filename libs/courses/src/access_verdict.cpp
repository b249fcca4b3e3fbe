// A verdict comes from two decision tables, in each of which the first matching row wins. find_basis() says what
// unlocks the lesson, and decide_status() what the student gets for it now. The next lesson depends only on the basis,
// so a lesson that has expired does not hold back a bought one that follows it.
#include "coursegate/courses/access_verdict.hpp"

#include "lesson_rule.hpp"

#include <algorithm>

namespace coursegate::courses {
namespace {

// --- The tables' conditions ---

// Teachers, and students who joined before the reservation, need not buy. Nor is a purchase required where it would
// unlock nothing: for a removed lesson, or a student who has left.
bool is_purchase_required(const lesson_context& context)
{
    const auto& [course, lesson, student, facts, now] = context;
    if (!course.reserved || lesson.is_removed || student.has_left || student.teaches)
        return false;
    const bool joined_earlier = student.joined_at && *student.joined_at < course.reserved->since;
    return !joined_earlier && std::ranges::count(course.reserved->free_lessons, lesson.lesson_id) == 0;
}

enum class entitlement_kind
{
    immediate,
    any,
};

// The index of the active entitlement to `lesson_id` that lasts longest.
std::optional<std::size_t> find_entitlement(
    const lesson_context& context, std::int64_t lesson_id, entitlement_kind kind)
{
    const auto& all = context.student.entitlements;
    const auto end_of = [&](std::size_t i) { return all[i].until.value_or(base::time_point::max()); };
    std::optional<std::size_t> longest;
    for (std::size_t i = 0; i < all.size(); ++i)
        if ((kind == entitlement_kind::any || !all[i].follows_unlock_rules) &&
            all[i].is_active_at(context.now) && (all[i].lesson_id == 0 || all[i].lesson_id == lesson_id) &&
            (!longest || end_of(i) > end_of(*longest)))
            longest = i;
    return longest;
}

// A lesson that has left the course can be kept, but not bought.
std::optional<std::size_t> find_own_entitlement(const lesson_context& context, entitlement_kind kind)
{
    const auto found = find_entitlement(context, context.lesson.lesson_id, kind);
    const bool is_for_course = found && context.student.entitlements[*found].lesson_id == 0;
    return is_for_course && context.lesson.is_removed ? std::nullopt : found;
}

// The active entitlement through which a recorded unlock holds. An unlock that an immediate entitlement gave is not
// kept alive by one that follows the rules; otherwise refunding the first would revoke nothing.
std::optional<std::size_t> find_holding_entitlement(const lesson_context& context, entitlement_kind kind)
{
    for (const auto& held : context.facts.unlocks)
        if (!held.is_permanent() && (kind == entitlement_kind::immediate || held.basis != reason::entitled))
            if (const auto found = find_entitlement(context, held.lesson_id, kind))
                return found;
    return std::nullopt;
}

bool is_held(const lesson_context& context)
{
    return context.facts.confirmed || context.facts.is_held_permanently() ||
           find_holding_entitlement(context, entitlement_kind::immediate) ||
           find_holding_entitlement(context, entitlement_kind::any);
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
    if (course.state == course_state::paused && !(has_basis && is_held(context)))
        return reason::course_paused;
    return std::nullopt;
}

// --- The first table: what unlocks the lesson ---

// A lesson that only an entitlement unlocks does not unlock the next one, or buying it would give both.
rule_result find_basis(const lesson_context& context, const rule_result& rule)
{
    using enum entitlement_kind;
    const auto& facts = context.facts;
    const auto entitlement = find_own_entitlement(context, any);
    const bool needs_purchase = is_purchase_required(context);
    // A manual grant is not announced until its video can play, so the next lesson waits as long.
    const bool can_play = facts.confirmed || !missing_prerequisite(context, /*has_basis=*/true);

    if (facts.manual == manual_override::locked)
        return {.reason = reason::locked_manually};
    if (rule.unlocks && !needs_purchase)
        return rule;
    if (rule.unlocks && entitlement)
        return {.unlocks = true, .reason = rule.reason, .unlocks_next = true, .entitlement = entitlement};
    if (const auto bought = find_own_entitlement(context, immediate))
        return {.unlocks = true, .reason = reason::entitled, .entitlement = bought};
    if (const auto bought_before = find_holding_entitlement(context, immediate))
        return {.unlocks = true, .reason = reason::entitled, .entitlement = bought_before};
    if (const auto holding = find_holding_entitlement(context, any))
        return {.unlocks = true, .reason = reason::stays_open, .entitlement = holding};
    if (facts.manual == manual_override::granted)
        return {.unlocks = true, .reason = reason::granted_manually, .unlocks_next = can_play};
    if (facts.is_held_permanently())
        return {.unlocks = true, .reason = reason::stays_open, .unlocks_next = true};
    if (needs_purchase && !entitlement) // a free or bought lesson may still follow it
        return {.reason = reason::purchase_required, .unlocks_next = rule.unlocks, .opens_at = rule.opens_at};
    return rule;
}

// --- The unlocks to record: one for each basis and holder, because each can end separately ---

std::vector<unlock> list_earned(const lesson_context& context, const rule_result& rule)
{
    std::vector<unlock> out;
    const auto add = [&](unlock holder, reason basis, std::optional<std::size_t> entitlement = {}) {
        holder.lesson_id = context.lesson.lesson_id;
        holder.basis = basis;
        holder.entitled_by = entitlement ? context.student.entitlements[*entitlement].slice : "";
        holder.unlocked_at = context.now;
        out.push_back(std::move(holder));
    };
    const auto entitlement = find_own_entitlement(context, entitlement_kind::any);
    for (const auto& holder : rule.holders)
        if (!is_purchase_required(context))
            add(holder, rule.reason);
        else if (entitlement)
            add(holder, rule.reason, entitlement);
    if (const auto bought = find_own_entitlement(context, entitlement_kind::immediate))
        add({}, reason::entitled, bought);
    if (context.facts.manual == manual_override::granted)
        add({.request_id = context.facts.request_id}, reason::granted_manually);
    return out;
}

// The holders that a with_previous lesson inherits from this one: all but those that depend on an entitlement.
std::vector<unlock> list_holders(const lesson_status& facts, const rule_result& rule)
{
    auto out = rule.holders;
    const auto add = [&](std::optional<std::int64_t> stepik_user_id, std::optional<base::uuid> request_id) {
        if (std::ranges::none_of(out, [&](const unlock& known) {
                return known.stepik_user_id == stepik_user_id && known.request_id == request_id;
            }))
            out.push_back({.stepik_user_id = stepik_user_id, .request_id = request_id});
    };
    for (const auto& held : facts.unlocks)
        if (held.is_permanent())
            add(held.stepik_user_id, held.request_id);
    if (facts.manual == manual_override::granted)
        add(std::nullopt, facts.request_id);
    return out;
}

// --- The second table: what the student gets ---

verdict decide_status(
    const lesson_context& context, const rule_result& found, std::optional<reason> missing, bool has_expired)
{
    using enum access_action;
    const auto& [course, lesson, student, facts, now] = context;
    const bool has_lost_access = !found.unlocks && !std::ranges::all_of(facts.unlocks, &unlock::is_permanent);
    const auto with_basis = [&](bool open, reason status, access_action action) -> verdict {
        return {.open = open,
            .reason = status,
            .action = action,
            .basis = found.reason,
            .entitlement = found.entitlement};
    };

    if (student.has_account && !student.has_code) // a deleted account must have no buyers at Boomstream
        return {.reason = reason::no_code, .action = revoke};
    if (found.reason == reason::locked_manually)
        return {.reason = reason::locked_manually, .action = revoke};
    if (student.is_closed && (found.unlocks || has_expired))
        return {.reason = reason::course_closed, .action = suspend};
    if (student.is_closed) // reopening must not bring back what has been lost meanwhile
        return {.reason = reason::course_closed, .action = revoke, .has_lost_access = has_lost_access};
    if (has_expired)
        return {.reason = reason::access_ended, .action = keep};
    if (!found.unlocks)
        return {.reason = found.reason,
            .action = revoke,
            .has_lost_access = has_lost_access,
            .opens_at = found.opens_at,
            .not_before = found.not_before};
    if (missing && !facts.confirmed)
        return with_basis(/*open=*/false, *missing, keep);
    if (missing)
        return with_basis(/*open=*/true, reason::stays_open, keep);
    // In a paused course, boomstream-grant calls Boomstream only for lessons whose reason is stays_open.
    if (course.state == course_state::paused)
        return with_basis(/*open=*/true, reason::stays_open, deliver);
    return with_basis(/*open=*/true, found.reason, deliver);
}

// The end of access to the lesson. If its video was bought in another lesson and then moved, that purchase counts too.
std::optional<base::time_point> end_of_lesson(const lesson_context& context)
{
    const auto& [course, lesson, student, facts, now] = context;
    auto end = end_of_access(course, student.own_end, student.entitlements, lesson.lesson_id, now);
    for (const auto& held : facts.unlocks)
        if (end && !held.is_permanent()) {
            const auto other =
                end_of_access(course, student.own_end, student.entitlements, held.lesson_id, now);
            end = other ? std::max(end, other) : std::nullopt;
        }
    return end;
}

} // namespace

std::optional<base::time_point> end_of_access(const course& course, std::optional<base::time_point> own_end,
    const std::vector<entitlement>& entitlements, std::int64_t lesson_id, base::time_point now)
{
    if (!own_end)
        return course.access_until;
    auto end = own_end;
    const auto outlasts = [&](const entitlement& candidate) {
        return (candidate.lesson_id == 0 || candidate.lesson_id == lesson_id) &&
               candidate.is_active_at(std::max(*end, now));
    };
    while (end && std::ranges::any_of(entitlements, outlasts))
        end = std::ranges::find_if(entitlements, outlasts)->until;
    if (!course.access_until)
        return end;
    return std::min(end.value_or(base::time_point::max()), std::max(*course.access_until, *own_end));
}

std::vector<verdict> evaluate_access(const course& course, const std::vector<unlock_conditions>& lessons,
    const student_status& student, base::time_point now)
{
    std::vector<verdict> verdicts;
    verdicts.reserve(lessons.size());
    std::optional<std::size_t> previous;
    rule_result previous_result;
    for (std::size_t i = 0; i < lessons.size(); ++i) {
        const lesson_context context{course, lessons[i], student, student.lessons[i], now};
        const auto rule = apply_rule_and_date(context, previous ? &previous_result : nullptr);
        const auto found = find_basis(context, rule);
        const auto missing = missing_prerequisite(context, found.unlocks);
        const auto ends_at = end_of_lesson(context);

        auto& verdict =
            verdicts.emplace_back(decide_status(context, found, missing, ends_at && *ends_at <= now));
        if (verdict.basis)
            verdict.earned = list_earned(context, rule);
        verdict.missing = missing;
        verdict.previous = previous;
        verdict.ends_at = ends_at;
        if (!lessons[i].is_removed) { // a vanished lesson is never the previous lesson
            previous = i;
            previous_result = found;
            previous_result.holders = list_holders(context.facts, rule);
            // Even if this lesson was bought, the next one follows it only from the day that its rule gives.
            if (found.unlocks)
                previous_result.opens_at = rule.opens_at;
        }
    }
    return verdicts;
}

} // namespace coursegate::courses
