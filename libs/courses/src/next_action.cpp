#include "coursegate/courses/next_action.hpp"

#include "coursegate/courses/video_view.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <algorithm>
#include <tuple>

namespace coursegate::courses {
namespace {

using action_kind = next_action::kind;

constexpr std::chrono::days new_video_period{1};
constexpr std::chrono::days deadline_period{7};
constexpr std::chrono::days expired_access_period{14};

next_action action_for(const visible_lesson& lesson, action_kind type, base::time_point active_at = {})
{
    return {
        type, lesson.trail.course.id, lesson.trail.lesson.id, lesson.trail.course.access_until, active_at};
}

action_kind action_for_locked(const visible_lesson& lesson)
{
    switch (lesson.stage) {
    case stage::steps_missing:
        return action_kind::solve;
    case stage::waits_for_previous:
        if (needs_renewal(lesson.trail, lesson.stage))
            return action_kind::none;
        return lesson.trail.is_previous_blocked ? action_kind::none : action_kind::solve;
    case stage::no_stepik_account:
    case stage::not_connected:
    case stage::not_enrolled:
    case stage::left_course:
        return action_kind::join;
    case stage::course_closed:
        return action_kind::closed;
    case stage::teaches:
        return lesson.trail.may_open_own ? action_kind::join : action_kind::none;
    default:
        return action_kind::none;
    }
}

bool is_seconds_away(const visible_lesson& lesson)
{
    const auto& provider = lesson.trail.provider;
    return lesson.stage == stage::requested ||
           (lesson.stage == stage::being_decided && (!provider || provider->ok)) ||
           (lesson.stage == stage::pending && (!provider || (provider->ok && !provider->is_paused)));
}

// Bought lessons all unlock at once, so the student starts with the first of them.
bool is_unlocked_in_advance(const access_trail& trail)
{
    return trail.is_entitlement_only() && !(trail.progress && trail.progress->passed);
}

bool is_set(const next_action& action)
{
    return action.type != action_kind::none;
}

} // namespace

bool comes_before(const next_action& left, const next_action& right)
{
    const auto rank = [](const next_action& action) {
        return std::tuple(action.is_studying(), is_set(action),
            -action.deadline.value_or(base::time_point::max()).time_since_epoch(), action.active_at,
            action.type);
    };
    return rank(left) > rank(right);
}

next_action_chooser::next_action_chooser(const student_course& course, base::time_point now)
    : course_(course), now_(now)
{
    if (course.enrollment)
        active_at_ = course.enrollment->last_viewed.value_or(active_at_);
}

void next_action_chooser::add(const visible_lesson& lesson)
{
    if (lesson.state == display_state::open)
        add_video(lesson);
    else if (lesson.state == display_state::unlocking) {
        const auto type = is_seconds_away(lesson) ? action_kind::unlocking : action_kind::wait;
        // An earlier new video stays ahead, as it will when this one is ready.
        const bool has_something_to_watch =
            is_set(new_video_) || (is_set(unwatched_) && is_unlocked_in_advance(lesson.trail));
        if (!lesson.unlocks_with_previous && !has_something_to_watch && type > coming_.type)
            coming_ = action_for(lesson, type);
    }
    else if (lesson.stage == stage::scheduled) {
        if (const auto date = *lesson.trail.verdict.not_before; date < scheduled_for_) {
            scheduled_ = action_for(lesson, action_kind::scheduled);
            scheduled_for_ = date;
        }
    }
    else if (lesson.stage == stage::purchase_required) {
        if (!is_set(for_sale_))
            for_sale_ = action_for(lesson, action_kind::buy);
    }
    else if (is_blocked_by_tasks(lesson.stage)) {
        const bool has_work =
            lesson.stage == stage::waiting_for_review || lesson.stage == stage::no_attempts_left;
        if (has_work && blocked_work_id_ == 0 && !is_set(locked_))
            blocked_work_id_ = lesson.trail.lesson.id;
        // A lesson that has closed for good must not hide one that the student still waits for.
        if (!is_set(blocked_) || (is_blocked_permanently_ && lesson.stage != stage::tasks_closed)) {
            blocked_ = action_for(lesson, action_kind::wait);
            is_blocked_permanently_ = lesson.stage == stage::tasks_closed;
        }
    }
    else if (const auto type = action_for_locked(lesson); type != action_kind::none && !is_set(locked_)) {
        locked_ = action_for(lesson, type);
        has_begun_tasks_ =
            type == action_kind::solve && lesson.trail.progress && lesson.trail.progress->steps_passed > 0;
        must_reconnect_ = lesson.stage == stage::not_connected && lesson.trail.enrollment;
    }
}

void next_action_chooser::add_video(const visible_lesson& lesson)
{
    base::time_point watched_at{};
    for (const auto& part : lesson.trail.watching)
        watched_at = std::max(watched_at, part.last_at);
    active_at_ = std::max(active_at_, watched_at);
    for (const auto& grant : lesson.trail.grants)
        active_at_ = std::max(active_at_, grant.confirmed_at.value_or(active_at_));

    const auto video = make_video_view(lesson.trail, /*is_open=*/false);
    if (lesson.trail.media.empty() || (video.is_watched && video.position == 0))
        return;
    if (!video.is_watched && !is_set(unwatched_))
        unwatched_ = action_for(lesson, action_kind::catch_up);
    const auto unlocked_at = recently_unlocked_at(lesson.trail);
    if (video.position > 0) {
        if (watched_at >= begun_.active_at)
            begun_ = action_for(lesson, action_kind::resume, watched_at);
    }
    else if (unlocked_at && !((is_set(new_video_) || is_set(begun_)) && is_unlocked_in_advance(lesson.trail)))
    {
        if (!is_set(new_video_))
            new_video_ = action_for(lesson, action_kind::watch);
        new_video_.active_at = std::max(new_video_.active_at, *unlocked_at);
    }
}

const next_action& next_action_chooser::current_video() const
{
    return is_set(begun_) && begun_.active_at >= new_video_.active_at ? begun_ : new_video_;
}

next_action next_action_chooser::result() const
{
    const auto expired = find_expired_access(course_, now_);
    const next_action renewal{action_kind::renew};
    // The first that applies. A student who has begun the next lesson is done with the last video.
    const std::pair<const next_action&, bool> candidates[] = {
        {coming_, coming_.type == action_kind::unlocking},
        {locked_, must_reconnect_ || has_begun_tasks_},
        {current_video(), true},
        {locked_, locked_.type == action_kind::solve},
        {coming_, true},
        {unwatched_, true},
        {renewal, expired && !expired->offer_path.empty()},
        {locked_, true},
        {scheduled_, true},
        {blocked_, true},
        {for_sale_, true},
    };
    next_action out;
    for (const auto& [candidate, applies] : candidates)
        if (applies && !is_set(out))
            out = candidate;
    out.course_id = course_.course.id;
    out.active_at = out.type == action_kind::unlocking ? now_ : active_at_;
    if (out.deadline > now_ + deadline_period)
        out.deadline.reset();
    return out;
}

std::int64_t next_action_chooser::first_locked_lesson() const
{
    for (const auto lesson_id : {blocked_work_id_, locked_.lesson_id, blocked_.lesson_id})
        if (lesson_id != 0)
            return lesson_id;
    return for_sale_.lesson_id;
}

next_action choose_next_action(
    const student_snapshot& view, const std::vector<const student_course*>& courses)
{
    next_action first;
    const auto any_lesson = [](const visible_lesson&) { return true; };
    for (const auto* course : courses)
        first = std::min(first, choose_next_action(view, *course, any_lesson), comes_before);
    return first;
}

next_action choose_next_action(const student_snapshot& view, const student_course& course,
    const std::function<bool(const visible_lesson&)>& is_candidate)
{
    next_action_chooser chooser(course, view.now);
    for_each_lesson(view, course, [&](const visible_lesson& lesson) {
        if (is_candidate(lesson))
            chooser.add(lesson);
    });
    return chooser.result();
}

std::optional<expired_access> find_expired_access(const student_course& course, base::time_point now)
{
    if (course.closure || !course.entitlements.empty() || access_expired_at(course, now))
        return std::nullopt;
    const trail_grant* last = nullptr;
    bool has_videos = false;
    for (const auto& lesson : course.lessons)
        for (const auto& grant : lesson.grants) {
            has_videos |= grant.state == grant_state::confirmed && !grant.is_revoked;
            if (grant.has_entitlement_ended && grant.revoked_at &&
                (last == nullptr || grant.revoked_at > last->revoked_at))
                last = &grant;
        }
    if (last == nullptr || (has_videos && now - *last->revoked_at > expired_access_period))
        return std::nullopt;
    const auto shop = slices::find_page_by_role(slices::page_role::shop);
    expired_access out{*last->revoked_at, "", !shop.path.empty() && last->entitled_by == shop.service};
    if (course.course.reserved)
        out.offer_path = course.course.reserved->path;
    else if (out.was_bought)
        out.offer_path = shop.path + "?course=" + std::to_string(course.course.id);
    return out;
}

bool needs_renewal(const access_trail& trail, stage current_stage)
{
    if (!trail.expired || trail.expired->offer_path.empty())
        return false;
    switch (current_stage) {
    case stage::purchase_required:
    case stage::no_stepik_account:
    case stage::not_enrolled:
    case stage::not_checked:
    case stage::left_course:
        return true;
    case stage::not_connected:
    case stage::stepik_unreadable:
    case stage::waits_for_previous:
        return !trail.enrollment;
    case stage::waits_for_author:
    case stage::cannot_be_passed:
        return trail.verdict.has_lost_access;
    default:
        return false;
    }
}

std::optional<base::time_point> recently_unlocked_at(const access_trail& trail)
{
    std::optional<base::time_point> last;
    for (const auto& grant : trail.grants)
        last = std::max(last, grant.confirmed_at);
    return last >= trail.now - new_video_period ? last : std::nullopt;
}

} // namespace coursegate::courses
