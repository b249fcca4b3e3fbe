#include "domain/plan/wanted_grants.hpp"

#include "coursegate/texts/catalogue.hpp"
#include "domain/plan/outgoing_videos.hpp"

namespace coursegate::boomstream_grant {
namespace {

std::vector<std::string> scopes_for(subscription_type type, const std::vector<std::string>& videos)
{
    return type == subscription_type::single ? videos : std::vector<std::string>{whole_group};
}

// --- Causes and priorities ---

struct grant_terms
{
    grant_cause cause;
    call_priority priority;
};

// A grant is backfill if nobody is waiting for it: the lesson was earned before the course was connected, the account
// was linked or the video was attached. Lessons that an author's rule change unlocks are backfill too, because that
// change marks its students with this priority.
grant_terms terms_of(const plan_facts& facts, const lesson_decision& lesson, const std::string& subscription)
{
    using enum grant_cause;
    const auto& origin = lesson.origin;
    const auto* attached_at = find_value(
        facts.courses.at(lesson.key.course_id)->media_first_seen, {lesson.key.lesson_id, subscription});
    const bool is_old = origin.in_first_sweep || origin.since < facts.student.account.linked_at ||
                        origin.since < (attached_at ? *attached_at : facts.now);
    if (is_old && origin.cause != manual)
        return {origin.entitled_by ? entitled : backfill, call_priority::backfill};
    const bool is_caused_by_student = origin.cause == on_pass || origin.cause == on_review ||
                                      origin.cause == after_days || origin.cause == entitled;
    return {origin.cause, is_caused_by_student ? call_priority::fresh : facts.student.priority};
}

// Whether the previous plan kept the lesson locked only until a date, which has now come, or was moved or removed.
bool has_waited_for_date(const student_record& student, const lesson_decision& lesson)
{
    const auto previous_reason = courses::parse_reason(value_or_empty(student.verdicts, lesson.key).reason);
    return (previous_reason == reason::scheduled || previous_reason == reason::module_not_open) &&
           lesson.origin.cause != grant_cause::manual && lesson.origin.cause != grant_cause::entitled;
}

// A grant keeps its cause, unless it begins or ceases to depend on an entitlement, or the manual grant behind it is gone.
void update_cause(grant& row, const lesson_decision& lesson, grant_cause cause, base::time_point now)
{
    const bool has_lost_manual_grant = row.cause == grant_cause::manual && !lesson.held.decision;
    if (row.entitled_by == lesson.origin.entitled_by && !has_lost_manual_grant)
        return;
    if (row.entitled_by && !lesson.origin.entitled_by)
        row.adopted_at = now;
    row.cause = cause;
    row.entitled_by = lesson.origin.entitled_by;
}

// --- Grants that deliver a lesson's current videos ---

wanted_grant new_grant(
    const plan_facts& facts, const lesson_decision& lesson, const std::string& subscription)
{
    // A lesson that a date unlocks is fresh however old the pass is. Its grant omits the times of the pass, so that the
    // wait is not reported as our latency.
    const bool is_scheduled = has_waited_for_date(facts.student, lesson);
    const auto terms = is_scheduled ? grant_terms{lesson.origin.cause, call_priority::fresh}
                                    : terms_of(facts, lesson, subscription);
    grant row{.user_id = facts.student.account.user_id,
        .stepik_user_id = facts.student.account.stepik_user_id,
        .course_id = lesson.key.course_id,
        .lesson_id = lesson.key.lesson_id,
        .subscription_code = subscription,
        .cause = terms.cause,
        .entitled_by = lesson.origin.entitled_by,
        .priority = terms.priority,
        .queued_at = facts.now};
    if (const auto& passed = lesson.origin.passed; passed && !is_scheduled) {
        row.earliest_passed_at = passed->earliest_at;
        row.latest_passed_at = passed->latest_at;
        row.seen_at = passed->seen_at;
    }
    return {.row = std::move(row),
        .awaited_in = terms.priority,
        .retry = retry_mode::if_given_up,
        .is_scheduled = is_scheduled};
}

// When a lock is lifted, the grant begins again with its id and its cause. It drops the times of the pass, whose latency
// was reported the first time.
wanted_grant restarted_grant(const plan_facts& facts, const lesson_decision& lesson, const grant& locked)
{
    grant row{.grant_id = locked.grant_id,
        .user_id = locked.user_id,
        .stepik_user_id = locked.stepik_user_id,
        .course_id = locked.course_id,
        .lesson_id = locked.lesson_id,
        .subscription_code = locked.subscription_code,
        .cause = lesson.held.decision ? grant_cause::manual : locked.cause,
        .entitled_by = locked.entitled_by,
        .adopted_at = locked.adopted_at,
        .priority = call_priority::fresh,
        .queued_at = facts.now};
    update_cause(row, lesson, terms_of(facts, lesson, row.subscription_code).cause, facts.now);
    return {.row = std::move(row), .awaited_in = call_priority::fresh, .retry = retry_mode::now};
}

wanted_grant continued_grant(const plan_facts& facts, const lesson_decision& lesson, const grant& existing,
    const std::string& first_video)
{
    const auto terms = terms_of(facts, lesson, existing.subscription_code);
    wanted_grant wanted{.row = existing};
    update_cause(wanted.row, lesson, terms.cause, facts.now);
    // Only an event raises a grant's priority. A plan after a response has the fresh priority merely by default.
    if (existing.awaits_call() && terms.priority == call_priority::fresh && !facts.student.is_for_response)
        wanted.row.priority = call_priority::fresh;
    if (existing.closing) // unlocked again, perhaps too late to keep its buyers
        wanted.awaited_in = call_priority::fresh;
    else if (!existing.is_confirmed())
        wanted.awaited_in = wanted.row.priority;
    const auto& request = lesson.held.decision;
    if (existing.state == grant_state::failed &&
        (existing.boom_media != first_video || (request && request->requested_at > existing.failed_at)))
        wanted.retry = retry_mode::now;
    return wanted;
}

wanted_grant delivering_grant(
    const plan_facts& facts, const lesson_decision& lesson, const subscription_videos& current)
{
    const auto* existing = find_value(facts.current_grants, {lesson.key, current.subscription});
    const auto& first_video = current.videos.front();
    wanted_grant wanted;
    if (existing && existing->state != grant_state::revoked)
        wanted = continued_grant(facts, lesson, *existing, first_video);
    else if (existing && existing->revocation_kind == revocation_kind::manual)
        wanted = restarted_grant(facts, lesson, *existing);
    else // a grant that has ended by itself is replaced
        wanted = new_grant(facts, lesson, current.subscription);

    auto& row = wanted.row;
    if (row.awaits_call())
        row.boom_media = first_video;
    // A grant whose call is in flight keeps its videos, because that call is about to unlock them.
    if (row.state != grant_state::requested) {
        row.videos = current.videos;
        row.scopes =
            scopes_for(facts.courses.at(row.course_id)->type_of(current.subscription), current.videos);
    }
    return wanted;
}

bool plays_all_scopes(const wanted_grant& wanted_grant)
{
    return std::ranges::all_of(wanted_grant.row.scopes, [&](const std::string& scope) {
        return wanted_grant.row.plays_scope(scope);
    }) && wanted_grant.row.is_confirmed();
}

// --- Confirmed grants that deliver nothing new ---

// Whether the course has videos, and all of them are in other subscriptions.
bool has_left_subscription(const course_settings& course, const std::string& subscription)
{
    for (const auto& [lesson_id, parts] : course.media)
        for (const auto& part : parts)
            if (course.subscription_of(part) == subscription)
                return false;
    return !course.media.empty();
}

// While the course is closed for the student, the grant remembers its videos, and needs no buyers.
grant suspended_grant(const course_settings& course, grant row)
{
    row.videos = course.videos_of(row.lesson_id);
    row.scopes.clear();
    return row;
}

// The scopes of a kept grant whose `videos` are up to date.
std::vector<std::string> kept_scopes(const course_settings& course, const grant& row, bool has_successor)
{
    const auto type = course.type_of(row.subscription_code);
    // It was suspended, or could not share a buyer. It gets buyers again, unless another grant is about to replace it.
    if (row.scopes.empty() && !row.videos.empty())
        return has_successor || type == subscription_type::unknown ? row.scopes
                                                                   : scopes_for(type, row.videos);
    // A group's code is kept for the lesson's next video, as long as the course uses that group.
    const bool is_group_abandoned =
        row.videos.empty() && has_left_subscription(course, row.subscription_code);
    if (row.has_scope(whole_group) && type != subscription_type::single && !is_group_abandoned)
        return row.scopes;
    return row.videos;
}

// `has_successor`: the lesson's videos are being delivered through other subscriptions.
wanted_grant kept_grant(const plan_facts& facts, const lesson_decision& lesson, grant row, bool has_successor)
{
    const auto& course = *facts.courses.at(row.course_id);
    if (lesson.verdict.action == access_action::suspend)
        return {.row = suspended_grant(course, std::move(row))};
    if (lesson.verdict.basis && lesson.verdict.missing)
        update_cause(row, lesson, lesson.origin.cause, facts.now);
    // A video that has left the lesson may belong to a locked lesson by now.
    const auto lesson_videos = course.videos_of(row.lesson_id);
    std::erase_if(
        row.videos, [&](const std::string& video) { return std::ranges::count(lesson_videos, video) == 0; });
    row.scopes = kept_scopes(course, row, has_successor);
    return {.row = std::move(row), .awaits_successor = has_successor};
}

std::vector<wanted_grant> grants_for_lesson(const plan_facts& facts, const lesson_decision& lesson)
{
    std::vector<wanted_grant> grants;
    if (lesson.verdict.action == access_action::revoke)
        return grants;
    const auto& course = *facts.courses.at(lesson.key.course_id);
    for (const auto& current : videos_to_deliver(course, lesson))
        grants.push_back(delivering_grant(facts, lesson, current));

    // The grant in a former subscription is dropped as soon as the new grants play, because its code may also play the
    // videos of locked lessons.
    const bool has_successor = !grants.empty();
    if (has_successor && std::ranges::all_of(grants, plays_all_scopes) &&
        std::ranges::none_of(course.media.at(lesson.key.lesson_id), &courses::media_part::awaits_replacement))
        return grants;
    for (const auto& existing : grants_of(facts.current_grants, lesson.key)) {
        const auto is_same = [&](const wanted_grant& wanted) { return wanted.row.key() == existing.key(); };
        if (existing.is_confirmed() && std::ranges::none_of(grants, is_same))
            grants.push_back(kept_grant(facts, lesson, existing, has_successor));
    }
    return grants;
}

// --- Revocations ---

revocation explain_revocation(
    const student_record& student, const lesson_decision& lesson, const grant& existing)
{
    using enum revocation_kind;
    constexpr auto system_actor = "rules";
    if (!student.account.has_code)
        return {no_rule, system_actor, std::string(texts::msg("The account was deleted."))};
    if (const auto& lock = lesson.held.decision)
        return {manual, lock->actor, lock->reason, lock->message_to_student};
    if (lesson.verdict.has_lost_access && existing.entitled_by)
        return {entitlement_ended, *existing.entitled_by,
            std::string(texts::msg("The entitlement that granted access has ended."))};
    if (existing.cause == grant_cause::manual)
        for (const auto& request : student.progress_in(existing.course_id).history.requests)
            if (request.is_undone && request.kind == courses::manual_request_kind::grant &&
                request.lesson_id == existing.lesson_id)
                return {undone, request.actor,
                    std::string(texts::msg("The request that granted access was undone."))};
    return {no_rule, system_actor, std::string(texts::msg("No access rule unlocks the lesson."))};
}

// A revocation that has begun keeps its reason.
revocation recorded_revocation(const grant& closing, const std::optional<courses::manual_request>& request)
{
    const bool is_locked = closing.revocation_kind == revocation_kind::manual && request &&
                           request->kind == courses::manual_request_kind::revoke;
    return {*closing.revocation_kind, *closing.revoked_by, closing.revoke_reason.value_or(""),
        is_locked ? request->message_to_student : std::nullopt};
}

// For a grant that is not wanted.
std::optional<revocation> revocation_of(
    const student_record& student, const lesson_decision& lesson, const grant& existing)
{
    if (existing.closing)
        return recorded_revocation(existing, lesson.held.decision);
    if (lesson.verdict.action != access_action::revoke)
        return std::nullopt;
    auto revoked = explain_revocation(student, lesson, existing);
    // A grant that was never sent is just deleted, unless staff have locked the lesson: they expect to see it as
    // revoked. A grant that is revoked already changes only if its request was undone.
    const bool needs_change = existing.state == grant_state::revoked
                                  ? revoked.kind == revocation_kind::undone
                                  : !existing.awaits_call() || revoked.kind == revocation_kind::manual;
    return needs_change ? std::optional(std::move(revoked)) : std::nullopt;
}

} // namespace

grant_targets wanted_grants(const plan_facts& facts, const lesson_decisions& lessons)
{
    grant_targets targets;
    for (const auto& lesson : lessons) {
        auto grants = grants_for_lesson(facts, lesson);
        for (const auto& existing : grants_of(facts.current_grants, lesson.key)) {
            const auto wanted = std::ranges::find(
                grants, existing.key(), [](const wanted_grant& candidate) { return candidate.row.key(); });
            if (wanted != grants.end())
                wanted->awaits_successor |= keep_outgoing_videos(facts, lessons, existing, wanted->row);
            else if (auto revoked = revocation_of(facts.student, lesson, existing))
                targets.revocations.emplace(existing.key(), std::move(*revoked));
        }
        for (auto& wanted : grants) {
            wanted.ends_at = lesson.verdict.ends_at;
            wanted.position = targets.wanted.size();
            targets.wanted.push_back(std::move(wanted));
        }
    }
    return targets;
}

} // namespace coursegate::boomstream_grant
