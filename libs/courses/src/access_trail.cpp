#include "coursegate/courses/access_trail.hpp"

#include "coursegate/courses/task_state.hpp"

#include <algorithm>

namespace coursegate::courses {
namespace {

std::string site_of_stepik = "https://stepik.org";

const std::optional<std::string>& assigned_subscription(const access_trail& trail, const media_part& part)
{
    return part.subscription_code ? part.subscription_code : trail.course.default_subscription;
}

const trail_grant* grant_of_video(const access_trail& trail, const media_part& part, const std::string& video)
{
    const trail_grant* former = nullptr;
    for (const auto& grant : trail.grants) {
        if (grant.state != grant_state::confirmed)
            continue;
        const bool has_video = std::ranges::find(grant.videos, video) != grant.videos.end();
        // A group code covers only the part's current video. A replaced video counts only if the grant lists it.
        const bool is_in_group = grant.has_group_code && video == part.boom_media;
        if (grant.subscription_code == assigned_subscription(trail, part) && (has_video || is_in_group))
            return &grant;
        if (has_video)
            former = &grant;
    }
    return former;
}

// The lesson is unlocked, but the video's code is still being created: the video is new, or its buyer is being
// restored.
bool awaits_code(const access_trail& trail, const media_part& part)
{
    return playing_grant(trail, part) == nullptr &&
           std::ranges::any_of(trail.grants, [&](const trail_grant& grant) {
               return grant.state == grant_state::confirmed &&
                      grant.subscription_code == assigned_subscription(trail, part);
           });
}

// The stage that follows from the grants alone; empty if the rules must decide.
std::optional<stage> stage_of_grants(const access_trail& trail)
{
    if (std::ranges::any_of(trail.media, [&](const media_part& part) { return is_unavailable(trail, part); }))
        return stage::video_unavailable;
    if (std::ranges::all_of(
            trail.media, [&](const media_part& part) { return playing_grant(trail, part) != nullptr; }))
        return stage::open; // even while it moves to another subscription
    const auto any = [&](auto fits) { return std::any_of(trail.grants.begin(), trail.grants.end(), fits); };
    if (any([](const trail_grant& g) { return g.state == grant_state::failed && !g.next_attempt_at; }))
        return stage::needs_author;
    if (any([](const trail_grant& g) { return g.state == grant_state::failed; }))
        return stage::retrying;
    if (any([](const trail_grant& g) { return g.state == grant_state::requested; }))
        return stage::requested;
    if (any([](const trail_grant& g) { return g.state == grant_state::pending; }))
        return stage::pending;
    if (trail.verdict.open && !trail.verdict.missing &&
        std::ranges::any_of(trail.media, [&](const media_part& part) { return awaits_code(trail, part); }))
        return stage::pending;
    return std::nullopt;
}

bool waits_for_stepik(reason verdict_reason)
{
    return verdict_reason == reason::no_stepik_account || verdict_reason == reason::not_enrolled ||
           verdict_reason == reason::not_passed || verdict_reason == reason::left_course;
}

stage stage_of_tasks(const access_trail& trail)
{
    switch (next_task_of(trail).state) {
    case task_state::not_open:
        return stage::tasks_not_open;
    case task_state::closed:
        return stage::tasks_closed;
    case task_state::no_attempts_left:
        return stage::no_attempts_left;
    case task_state::waiting_for_review:
        return stage::waiting_for_review;
    case task_state::unsolved:
        break;
    }
    return stage::steps_missing;
}

// The stage that follows from the verdict, when the grants decide nothing.
stage stage_of_reason(reason verdict_reason, const access_trail& trail)
{
    if (trail.course.archived_at && !trail.verdict.open && verdict_reason != reason::locked_manually &&
        verdict_reason != reason::access_ended)
        return stage::course_paused; // nothing that the student does would unlock the lesson
    if (waits_for_stepik(verdict_reason) && trail.student.must_connect_for(trail.course.id))
        return stage::not_connected;
    const bool can_read = trail.reading && trail.reading->ok;
    if (!trail.enrollment &&
        (verdict_reason == reason::not_passed || verdict_reason == reason::cannot_be_passed))
        verdict_reason = reason::not_enrolled; // the student must enrol first
    switch (verdict_reason) {
    case reason::locked_manually:
        return stage::revoked;
    case reason::access_ended:
        return stage::access_ended;
    case reason::course_closed:
        return stage::course_closed;
    case reason::left_course:
        return stage::left_course;
    case reason::teaches:
        return stage::teaches;
    case reason::purchase_required:
        return stage::purchase_required;
    case reason::no_video:
        return stage::no_video;
    case reason::no_subscription:
        return stage::no_subscription;
    case reason::no_account:
        return stage::no_account;
    case reason::no_code:
        return stage::no_code;
    case reason::course_paused:
        return stage::course_paused;
    case reason::not_in_course:
        return stage::not_in_course;
    case reason::no_stepik_account:
        return trail.student.is_unchecked(trail.course.id) ? stage::not_checked : stage::no_stepik_account;
    case reason::waits_for_author:
        return stage::waits_for_author;
    case reason::cannot_be_passed:
        return stage::cannot_be_passed;
    case reason::previous_not_open:
        return stage::waits_for_previous;
    case reason::with_previous: // the previous lesson may itself still be unlocking
        return trail.decision && trail.decision->open ? stage::being_decided : stage::waits_for_previous;
    case reason::too_early:
        return stage::waits_for_days;
    case reason::scheduled:
        return stage::scheduled;
    case reason::not_enrolled:
        if (can_read && trail.student.is_unchecked(trail.course.id))
            return stage::not_checked;
        return can_read ? stage::not_enrolled : stage::stepik_unreadable;
    case reason::not_passed:
        return can_read ? stage_of_tasks(trail) : stage::stepik_unreadable;
    case reason::module_not_open:
        return stage::tasks_not_open;
    case reason::passed:
    case reason::sent_for_review:
    case reason::always:
    case reason::enrolled:
    case reason::days_passed:
    case reason::granted_manually:
    case reason::entitled:
    case reason::stays_open:
        break;
    }
    return stage::being_decided;
}

} // namespace

bool trail_student::must_connect_for(std::int64_t course_id) const
{
    return std::ranges::find(courses_to_connect, course_id) != courses_to_connect.end();
}

bool trail_student::is_unchecked(std::int64_t course_id) const
{
    return std::ranges::count(unchecked_courses, course_id) > 0;
}

std::string_view to_string(stage current_stage)
{
    return base::name_of(current_stage);
}

const std::string& playing_video(const access_trail& trail, const media_part& part)
{
    if (part.previous_videos.empty() ||
        (part.was_ready && grant_of_video(trail, part, part.boom_media) != nullptr))
        return part.boom_media;
    for (const auto& previous : part.previous_videos)
        if (grant_of_video(trail, part, previous) != nullptr)
            return previous;
    return part.boom_media;
}

bool is_unavailable(const access_trail& trail, const media_part& part)
{
    if (!prevents_playback(part.status) || playing_video(trail, part) != part.boom_media)
        return false;
    // The status is about the assigned subscription. A student who is still in the former one can watch.
    return part.status != video_status::not_in_subscription ||
           subscription_of(trail, part) == assigned_subscription(trail, part);
}

const trail_grant* playing_grant(const access_trail& trail, const media_part& part)
{
    return grant_of_video(trail, part, playing_video(trail, part));
}

std::optional<std::string> subscription_of(const access_trail& trail, const media_part& part)
{
    const auto* grant = playing_grant(trail, part);
    return grant != nullptr ? std::optional(grant->subscription_code) : assigned_subscription(trail, part);
}

std::optional<base::time_point> unlock_date(const access_trail& trail)
{
    if (trail.rule.rule != rule_kind::after_days || !trail.rule.days || !trail.enrollment ||
        !trail.enrollment->joined_at)
        return std::nullopt;
    return add_days(*trail.enrollment->joined_at, *trail.rule.days);
}

std::string describe_decision(const access_trail& trail, const trail_decision& decision)
{
    const auto verdict_reason = parse_reason(decision.reason);
    if (!verdict_reason)
        return {};
    reason_details details;
    details.previous_id = trail.previous ? trail.previous->id : 0;
    details.days = trail.rule.days.value_or(0);
    details.opens_at = *verdict_reason == reason::scheduled ? trail.verdict.not_before : unlock_date(trail);
    details.by = decision.by.value_or("?");
    details.note = decision.note.value_or("?");
    if (*verdict_reason == reason::entitled) {
        details.by = trail.entitlement ? trail.entitlement->slice : "?";
        details.note = trail.entitlement ? trail.entitlement->source : "";
    }
    details.has_lost_access = !decision.open && trail.verdict.has_lost_access;
    return describe_decision(*verdict_reason, details);
}

stage stage_of(const access_trail& trail)
{
    if (trail.closure)
        return stage::course_closed;
    // A manual close, the end of access or the lesson's removal from the course overrides everything else
    // until it is undone.
    if (trail.verdict.reason == reason::locked_manually || trail.verdict.reason == reason::access_ended ||
        trail.verdict.reason == reason::not_in_course)
        return stage_of_reason(trail.verdict.reason, trail);
    if (trail.media.empty())
        return trail.lesson.is_removed ? stage::not_in_course : stage::no_video;
    // A grant that has not been requested from Boomstream yet counts only while the current verdict is open;
    // otherwise it is withdrawn. A grant that is being revoked does not count, even if Boomstream still has it.
    const bool is_requested =
        trail.verdict.action != access_action::revoke &&
        std::any_of(trail.grants.begin(), trail.grants.end(), [](const trail_grant& g) {
            return g.state == grant_state::requested || g.state == grant_state::confirmed;
        });
    if (trail.verdict.open || is_requested)
        if (const auto settled = stage_of_grants(trail))
            return *settled;
    // One of several videos may lack a subscription while the others are unlocked.
    if (std::any_of(trail.media.begin(), trail.media.end(),
            [&](const media_part& part) { return !subscription_of(trail, part); }))
        return stage::no_subscription;
    // A student who has left, teaches or has to buy is told so, whatever else is missing.
    if (trail.verdict.reason == reason::left_course || trail.verdict.reason == reason::teaches ||
        trail.verdict.reason == reason::purchase_required)
        return stage_of_reason(trail.verdict.reason, trail);
    return stage_of_reason(trail.verdict.missing.value_or(trail.verdict.reason), trail);
}

bool is_blocked_by_tasks(stage current_stage)
{
    return current_stage == stage::waiting_for_review || current_stage == stage::no_attempts_left ||
           current_stage == stage::tasks_not_open || current_stage == stage::tasks_closed;
}

std::vector<std::string> queues_for_stage(stage current_stage)
{
    switch (current_stage) {
    case stage::steps_missing:
    case stage::waiting_for_review:
    case stage::not_enrolled:
    case stage::not_checked:
    case stage::stepik_unreadable:
    case stage::waits_for_previous:
        return {"stepik-sync.work", "stepik-sync.requests"};
    case stage::being_decided:
        return {"boomstream-grant.passes", "boomstream-grant.changes"};
    case stage::revoked:
        return {"boomstream-grant.requests"};
    default:
        return {};
    }
}

std::string stepik_step_url(std::int64_t lesson_id, std::optional<int> position)
{
    const auto page = stepik_site() + "/lesson/" + std::to_string(lesson_id);
    return position ? page + "/step/" + std::to_string(*position) : page;
}

std::string stepik_course_link(std::int64_t course_id)
{
    return stepik_site() + "/course/" + std::to_string(course_id);
}

void set_stepik_site(std::string url)
{
    site_of_stepik = std::move(url);
}

const std::string& stepik_site()
{
    return site_of_stepik;
}

} // namespace coursegate::courses
