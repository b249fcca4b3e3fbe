#include "domain/plan/decide_lessons.hpp"

#include <set>
#include <stdexcept>

namespace coursegate::boomstream_grant {
namespace {

using courses::unlock_conditions;

// A lesson that Stepik no longer lists may still have videos, grants or unlocks.
std::vector<unlock_conditions> list_all_lessons(
    const plan_facts& facts, const course_settings& course, const courses::held_lessons& held_lessons)
{
    std::set<std::int64_t> unlisted;
    for (const auto& [key, existing] : facts.current_grants)
        if (existing.course_id == course.id)
            unlisted.insert(existing.lesson_id);
    for (const auto lesson_id : course.media | std::views::keys)
        unlisted.insert(lesson_id);
    for (const auto lesson_id : held_lessons | std::views::keys)
        unlisted.insert(lesson_id);
    for (const auto& listed : course.conditions)
        unlisted.erase(listed.lesson_id);

    auto lessons = course.conditions;
    for (const auto lesson_id : unlisted) {
        const auto& parts = value_or_empty(course.media, lesson_id);
        lessons.push_back({.lesson_id = lesson_id,
            .is_removed = true,
            .has_video = !parts.empty(),
            .names_subscription = std::ranges::any_of(
                parts, [](const courses::media_part& part) { return part.subscription_code.has_value(); })});
    }
    return lessons;
}

courses::student_status verdict_input(const plan_facts& facts, std::int64_t course_id,
    const std::vector<unlock_conditions>& lessons, const courses::held_lessons& held_lessons)
{
    const auto& progress = facts.student.progress_in(course_id);
    courses::student_status student;
    student.stepik_user_id = facts.student.account.stepik_user_id;
    student.has_code = facts.student.account.has_code;
    student.entitlements = progress.entitlements;
    student.own_end = progress.own_end;
    student.is_closed = progress.closed_at.has_value();
    if (progress.enrolled) {
        student.has_left = progress.enrolled->has_left;
        student.teaches = progress.enrolled->is_teacher;
        if (!student.teaches)
            student.joined_at = progress.enrolled->joined_at;
    }
    for (const auto& lesson : lessons) {
        auto& status = student.lessons.emplace_back();
        status.passed = progress.passed.contains(lesson.lesson_id);
        status.in_review = progress.in_review_since.contains(lesson.lesson_id);
        status.confirmed = std::ranges::any_of(
            grants_of(facts.current_grants, {course_id, lesson.lesson_id}), &grant::is_confirmed);
        courses::apply_history(held_lessons, lesson.lesson_id, status);
    }
    return student;
}

// If the lesson's module opened after the student had earned it, access dates from the opening. So the lesson is not
// treated as backfill, and the wait is not reported as our latency.
access_origin delay_to_lesson_start(const unlock_conditions& lesson, const access_origin& origin)
{
    return lesson.begins_at > origin.since ? access_origin{origin.cause, *lesson.begins_at} : origin;
}

// A lesson keeps the cause of its first unlock. If that unlock came along with a video from another lesson, the cause
// is `backfill`.
access_origin origin_of_held(const lesson_decision& lesson)
{
    using enum grant_cause;
    static const std::map<reason, grant_cause> causes{{reason::passed, on_pass},
        {reason::sent_for_review, on_review}, {reason::always, always}, {reason::enrolled, on_enrollment},
        {reason::with_previous, with_previous}, {reason::days_passed, after_days},
        {reason::granted_manually, manual}};
    const auto& first = *std::ranges::find_if(lesson.held.unlocks, &courses::unlock::is_sent);
    const auto* cause = find_value(causes, first.basis);
    return {cause && first.lesson_id == lesson.key.lesson_id ? *cause : backfill, first.unlocked_at};
}

// `previous` is the origin of the preceding lesson.
access_origin origin_of_basis(const student_record& student, const lesson_decision& lesson,
    const unlock_conditions& conditions, const access_origin& previous)
{
    using enum grant_cause;
    const auto& progress = student.progress_in(lesson.key.course_id);
    const auto& enrolled = progress.enrolled;
    const auto was_in_first_sweep = [&](base::time_point time) {
        return enrolled->in_first_sweep && time <= enrolled->seen_at;
    };
    switch (*lesson.verdict.basis) {
    case reason::passed: {
        const auto& passed = progress.passed.at(lesson.key.lesson_id);
        return {on_pass, passed.seen_at, passed.in_first_sweep, passed};
    }
    case reason::sent_for_review: {
        const auto sent_at = progress.in_review_since.at(lesson.key.lesson_id);
        return {on_review, sent_at, was_in_first_sweep(sent_at)};
    }
    case reason::always:
        return {always, student.account.linked_at};
    case reason::enrolled:
        return delay_to_lesson_start(
            conditions, {on_enrollment, enrolled->seen_at, enrolled->in_first_sweep});
    case reason::with_previous:
        return delay_to_lesson_start(
            conditions, {with_previous, previous.since, previous.in_first_sweep, previous.passed});
    case reason::days_passed: {
        const auto day = courses::add_days(enrolled->joined_at, conditions.days);
        return {after_days, std::max(day, enrolled->seen_at), was_in_first_sweep(day)};
    }
    case reason::granted_manually:
        return {manual, lesson.held.decision->requested_at};
    case reason::entitled:
        return {entitled, progress.entitlements[*lesson.verdict.entitlement].since};
    case reason::stays_open:
        return origin_of_held(lesson);
    default:
        throw std::logic_error("boomstream-grant: unlock reason does not grant access");
    }
}

// For a lesson whose basis needs an entitlement.
access_origin with_entitlement(
    access_origin origin, const courses::entitlement& entitlement, const courses::held_lesson& held_lesson)
{
    if (held_lesson.decision) // a manual grant outlasts the entitlement
        return {grant_cause::manual, held_lesson.decision->requested_at};
    if (entitlement.since > origin.since)
        origin = {origin.cause, entitlement.since};
    const bool is_held_permanently = std::ranges::any_of(held_lesson.unlocks,
        [](const courses::unlock& unlock) { return unlock.is_sent && unlock.is_permanent(); });
    if (!is_held_permanently)
        origin.entitled_by = entitlement.source == canary_source ? entitlement.source : entitlement.slice;
    return origin;
}

bool is_undeliverable(const course_settings& course, const lesson_decision& lesson)
{
    const auto& verdict = lesson.verdict;
    if (verdict.action != access_action::deliver)
        return verdict.basis &&
               (verdict.missing == reason::no_video || verdict.missing == reason::no_subscription);
    return std::ranges::any_of(course.media.at(lesson.key.lesson_id), [&](const courses::media_part& part) {
        const auto& subscription = course.subscription_of(part);
        return !subscription || course.type_of(*subscription) == subscription_type::unknown;
    });
}

void decide_course(const plan_facts& facts, const course_settings& course,
    const courses::held_lessons& held_lessons, lesson_decisions& decisions)
{
    const auto conditions = list_all_lessons(facts, course, held_lessons);
    const auto student = verdict_input(facts, course.id, conditions, held_lessons);
    const auto verdicts = evaluate_access(course, conditions, student, facts.now);
    const auto first = decisions.size();
    for (std::size_t i = 0; i < verdicts.size(); ++i) {
        const auto& verdict = verdicts[i];
        const auto lesson_id = conditions[i].lesson_id;
        lesson_decision lesson{.key = {course.id, lesson_id},
            .held = value_or_empty(held_lessons, lesson_id),
            .verdict = verdict,
            .origin = {},
            .published = {}};
        const auto* previous = verdict.previous ? &decisions[first + *verdict.previous] : nullptr;
        const auto* entitlement = verdict.entitlement ? &student.entitlements[*verdict.entitlement] : nullptr;

        if (verdict.basis)
            lesson.origin = origin_of_basis(
                facts.student, lesson, conditions[i], previous ? previous->origin : access_origin());
        if (entitlement)
            lesson.origin = with_entitlement(lesson.origin, *entitlement, lesson.held);

        courses::reason_details details{.previous_id = previous ? previous->key.lesson_id : 0,
            .days = conditions[i].days,
            .opens_at = verdict.opens_at,
            .has_lost_access = verdict.has_lost_access};
        if (entitlement)
            std::tie(details.by, details.note) = std::tie(entitlement->slice, entitlement->source);
        else if (const auto& request = lesson.held.decision)
            std::tie(details.by, details.note) = std::tie(request->actor, request->reason);
        lesson.published = {verdict.open, std::string(to_string(verdict.reason)),
            describe_decision(verdict.reason, details), is_undeliverable(course, lesson)};
        decisions.push_back(std::move(lesson));
    }
}

} // namespace

lesson_decisions decide_lessons(const plan_facts& facts, const held_lessons_by_course& held_lessons)
{
    lesson_decisions decisions;
    for (const auto& [course_id, course] : facts.courses)
        decide_course(facts, *course, value_or_empty(held_lessons, course_id), decisions);
    return decisions;
}

const lesson_decision* find_decision(const lesson_decisions& lessons, const lesson_key& key)
{
    const auto found = std::ranges::find(lessons, key, &lesson_decision::key);
    return found == lessons.end() ? nullptr : &*found;
}

std::vector<subscription_videos> videos_to_deliver(
    const course_settings& course, const lesson_decision& lesson)
{
    std::vector<subscription_videos> deliveries;
    if (lesson.verdict.action != access_action::deliver)
        return deliveries;
    for (const auto& part : course.media.at(lesson.key.lesson_id)) {
        const auto& subscription = course.subscription_of(part);
        if (!subscription)
            continue;
        if (course.type_of(*subscription) == subscription_type::unknown)
            return {}; // a wrong guess would confirm videos that do not play
        const auto delivery =
            std::ranges::find(deliveries, *subscription, &subscription_videos::subscription);
        if (delivery == deliveries.end())
            deliveries.push_back({*subscription, {part.boom_media}});
        else
            delivery->videos.push_back(part.boom_media);
    }
    return deliveries;
}

} // namespace coursegate::boomstream_grant
