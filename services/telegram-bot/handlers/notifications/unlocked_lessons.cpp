#include "handlers/notifications/unlocked_lessons.hpp"

#include "handlers/notifications/delivery_channels.hpp"
#include "handlers/notifications/notification_requests.hpp"
#include "storage/notification_requests.hpp"
#include "storage/student_account_lookup.hpp"
#include "storage/unsolicited_notification_limits.hpp"

#include "coursegate/courses/next_action.hpp"
#include "coursegate/courses/student_snapshot.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

struct lesson_snapshot
{
    lesson_unlock::lesson_status status = lesson_unlock::lesson_status::pending;
    std::size_t position = 0; // in its course
    bool is_pending = false;
    bool is_unlocked_by_date = false;
    unlocked_video video;
};

struct course_snapshot
{
    std::string title;
    std::string_view suppression_cause; // why the course gets no more notifications; empty: it gets them
    std::int64_t unlocked_count = 0;
    bool has_pending = false;
    bool is_on_site = false; // the student has followed a lesson link, or refreshed, in the last ten minutes
    std::int64_t finished_by = 0; // the lesson that was passed last; 0: there is more to pass
    courses::next_action next_video;
    std::map<std::int64_t, lesson_snapshot> lessons;
};

using course_snapshots = std::map<std::int64_t, course_snapshot>;

lesson_unlock::lesson_status lesson_status_of(const courses::visible_lesson& lesson)
{
    if (lesson.state == courses::display_state::open)
        return lesson_unlock::lesson_status::unlocked;
    return lesson.trail.verdict.action == courses::access_action::revoke
               ? lesson_unlock::lesson_status::locked
               : lesson_unlock::lesson_status::pending;
}

// The lesson's date has come within the last day, and the student has not passed the lesson since.
bool is_unlocked_by_date(const courses::access_trail& trail)
{
    const auto date = trail.lesson.not_before();
    return date && *date <= trail.now && trail.now - *date < std::chrono::days(1) &&
           !(trail.progress && trail.progress->seen_at > date);
}

std::string_view suppression_reason(
    const courses::student_snapshot& snapshot, const courses::student_course& course)
{
    if (course.closure)
        return "the course is closed for the student";
    if (courses::access_expired_at(course, snapshot.now))
        return "access has ended";
    return course.enrollment && course.enrollment->left_at && course.entitlements.empty()
               ? "the student has left the course"
               : "";
}

course_snapshots snapshot_courses(const courses::student_snapshot& snapshot)
{
    course_snapshots out;
    for (const auto& student_course : snapshot.courses) {
        auto& course = out[student_course.course.id];
        course.title = student_course.course.name();
        course.is_on_site = student_course.last_check.has_value();
        course.suppression_cause = suppression_reason(snapshot, student_course);
        base::time_point last_pass{};
        bool is_finished = true;
        courses::next_action_chooser chooser(student_course, snapshot.now);
        courses::for_each_lesson(snapshot, student_course, [&](const courses::visible_lesson& lesson) {
            chooser.add(lesson);
            course.unlocked_count += lesson.state == courses::display_state::open ? 1 : 0;
            course.has_pending = course.has_pending || lesson.state == courses::display_state::unlocking;
            const auto id = lesson.trail.lesson.id;
            const bool is_passed = lesson.trail.progress && lesson.trail.progress->passed;
            is_finished = is_finished && (is_passed || lesson.trail.lesson.gradable_steps == 0);
            if (is_passed && lesson.trail.progress->latest_passed_at.value_or(last_pass) >= last_pass) {
                last_pass = lesson.trail.progress->latest_passed_at.value_or(last_pass);
                course.finished_by = id;
            }
            const auto in_courses = std::count_if(
                snapshot.courses.begin(), snapshot.courses.end(), [&](const courses::student_course& other) {
                    return other.syllabus->index_by_lesson.contains(id);
                });
            lesson_snapshot now;
            now.status = lesson_status_of(lesson);
            now.is_pending = lesson.state == courses::display_state::unlocking;
            now.is_unlocked_by_date = is_unlocked_by_date(lesson.trail);
            now.position = course.lessons.size();
            now.video = {student_course.course.id, id, lesson.trail.lesson.name(),
                "/lessons/" + std::to_string(id), course.title};
            if (in_courses > 1) // the link must name the course
                now.video.path += "?course=" + std::to_string(student_course.course.id);
            course.lessons.emplace(id, std::move(now));
        });
        course.next_video = chooser.current_video();
        if (!is_finished)
            course.finished_by = 0;
    }
    return out;
}

void refresh_unlock_status(lesson_unlock& unlock, const course_snapshots& now)
{
    const auto course = now.find(unlock.course_id);
    if (course == now.end()) {
        unlock.status = lesson_unlock::lesson_status::pending;
        return;
    }
    unlock.course_has_pending = course->second.has_pending;
    const auto lesson = course->second.lessons.find(unlock.lesson_id);
    unlock.status = lesson == course->second.lessons.end() ? lesson_unlock::lesson_status::pending
                                                           : lesson->second.status;
}

unlock_summary summarize_unlocks(std::vector<lesson_unlock> unlocks, const course_snapshots& now)
{
    const auto position_of = [&](const lesson_unlock& unlock) {
        return std::pair(unlock.course_id, now.at(unlock.course_id).lessons.at(unlock.lesson_id).position);
    };
    std::sort(unlocks.begin(), unlocks.end(),
        [&](const lesson_unlock& a, const lesson_unlock& b) { return position_of(a) < position_of(b); });
    unlock_summary out;
    std::int64_t summarized_count = 0;
    for (const auto& unlock : unlocks) {
        const auto& course = now.at(unlock.course_id);
        if (!unlock.is_backfill)
            out.videos.push_back(course.lessons.at(unlock.lesson_id).video);
        else if (summarized_count != unlock.course_id) {
            summarized_count = unlock.course_id;
            out.courses.push_back({course.title, course.unlocked_count});
        }
    }
    courses::next_action next;
    for (const auto& video : out.videos)
        next = std::min(next, now.at(video.course_id).next_video, courses::comes_before);
    if (next.has_video())
        out.next = now.at(next.course_id).lessons.at(next.lesson_id).video;
    return out;
}

// An author can unlock videos for anybody, manually, as a gift or to a guest. Drops the unlocks that the person must
// not be notified of, and returns the token of the link that blocks a sender, if the notification needs that link.
std::optional<base::uuid> filter_unsolicited(
    db::transaction& tx, const subscriber& recipient, std::vector<lesson_unlock>& unlocks)
{
    std::map<std::int64_t, admission> by_course;
    std::optional<base::uuid> token;
    for (const auto& unlock : unlocks) {
        if (!by_course.contains(unlock.course_id)) {
            const auto deduplication_key =
                "opened/" + std::to_string(unlock.course_id) + "/" + std::to_string(unlock.lesson_id);
            by_course[unlock.course_id] = check_sender_limits(
                tx, {recipient.user_id, deduplication_key, unlock.course_id, unsolicited_kind::video});
        }
        const auto& admitted = by_course.at(unlock.course_id);
        if (!admitted.drop_reason.empty())
            drop_unlock(tx, recipient.user_id, unlock, admitted.drop_reason);
        else if (!token)
            token = admitted.token;
    }
    std::erase_if(unlocks,
        [&](const lesson_unlock& unlock) { return !by_course.at(unlock.course_id).drop_reason.empty(); });
    return token;
}

void queue_unlock_notification(db::transaction& tx, const bot_context& ctx, const subscriber& recipient,
    const std::string& bot, std::vector<lesson_unlock> unlocks, const course_snapshots& now)
{
    const auto token = filter_unsolicited(tx, recipient, unlocks);
    if (unlocks.empty())
        return;
    const texts::localizer tr(ctx.texts, recipient.locale, recipient.now);
    const auto summary = summarize_unlocks(unlocks, now);
    new_notification notification;
    notification.id = base::new_uuid();
    notification.bot = bot;
    notification.unlocks = unlocks;
    notification.is_bulk = std::ranges::all_of(unlocks, [&](const lesson_unlock& unlock) {
        return now.at(unlock.course_id).lessons.at(unlock.lesson_id).is_unlocked_by_date;
    });
    auto by_telegram = unlock_message(ctx, tr, summary);
    auto by_mail = unlock_email(ctx, tr, summary);
    if (token)
        add_block_sender_link(ctx, tr, *token, by_telegram, by_mail);
    enqueue_notification(tx, recipient, notification, std::move(by_telegram), std::move(by_mail));
}

constexpr std::chrono::minutes email_delay{3};

// An email announces only videos that the student has not opened, so it waits while the student is on the site. Returns
// whether any unlock waits.
bool hold_back_email(db::transaction& tx, const subscriber& recipient, const course_snapshots& now,
    std::map<std::string, std::vector<lesson_unlock>>& by_channel)
{
    const auto by_email = by_channel.find(""); // no bot
    if (by_email == by_channel.end())
        return false;
    auto& unlocks = by_email->second;
    for (const auto& unlock : unlocks)
        if (unlock.is_played)
            drop_unlock(tx, recipient.user_id, unlock, "the student has opened the video");
    std::erase_if(unlocks, [](const lesson_unlock& unlock) { return unlock.is_played; });
    const auto waiting = std::erase_if(unlocks, [&](const lesson_unlock& unlock) {
        return now.at(unlock.course_id).is_on_site && recipient.now < unlock.enqueued_at + email_delay;
    });
    if (unlocks.empty())
        by_channel.erase(by_email);
    return waiting > 0;
}

} // namespace

std::optional<base::uuid> notify_next_student(
    db::transaction& tx, const bot_context& ctx, bool has_mail, std::optional<base::uuid>& claimed_user_id)
{
    claimed_user_id.reset();
    const auto recipient = claim_due_subscriber(tx);
    if (!recipient)
        return std::nullopt;
    claimed_user_id = recipient->user_id;
    auto waiting = list_pending_unlocks(tx, recipient->user_id);
    if (!recipient->has_account || recipient->has_muted(events::topics::lessons))
        for (const auto& unlock : std::exchange(waiting, {}))
            drop_unlock(tx, recipient->user_id, unlock,
                recipient->has_account ? "topic is turned off" : "account not found");
    const auto quiet = quiet_hours_of(*recipient);
    const auto quiet_ends_at = quiet ? quiet_until(*quiet, recipient->now) : std::nullopt;
    const bool has_deferred_requests =
        send_requested_notifications(tx, ctx, *recipient, has_mail, quiet_ends_at.has_value());
    if (waiting.empty() && !has_deferred_requests) {
        schedule_subscriber(tx, recipient->user_id, std::nullopt, false, false);
        return claimed_user_id;
    }
    if (quiet_ends_at) {
        const bool is_urgent = std::any_of(
            waiting.begin(), waiting.end(), [](const lesson_unlock& unlock) { return !unlock.is_backfill; });
        schedule_subscriber(tx, recipient->user_id, quiet_ends_at, is_urgent, false);
        return claimed_user_id;
    }

    const auto now = snapshot_courses(courses::read_student_snapshot(tx, recipient->user_id));
    std::erase_if(waiting, [&](const lesson_unlock& unlock) {
        const auto course = now.find(unlock.course_id);
        const bool is_silent = course != now.end() && !course->second.suppression_cause.empty();
        if (is_silent)
            drop_unlock(tx, recipient->user_id, unlock, std::string(course->second.suppression_cause));
        return is_silent;
    });
    for (auto& unlock : waiting)
        refresh_unlock_status(unlock, now);
    auto plan = plan_notifications(waiting, recipient->notified_at, recipient->now);
    for (const auto& [unlock, reason] : plan.drops)
        drop_unlock(tx, recipient->user_id, unlock, reason);

    std::map<std::string, std::vector<lesson_unlock>> by_channel;
    if (!plan.to_notify.empty()) {
        const channel_selector channels_of_student(tx, ctx, *recipient, has_mail);
        for (const auto& unlock : plan.to_notify)
            if (const auto channel =
                    channels_of_student.channel_for(unlock.course_id, unlock.has_telegram_failed))
                by_channel[*channel].push_back(unlock);
            else
                drop_unlock(tx, recipient->user_id, unlock, "student is unreachable");
    }
    if (hold_back_email(tx, *recipient, now, by_channel))
        plan.next_check =
            std::min(plan.next_check.value_or(base::time_point::max()), recipient->now + email_delay);
    for (const auto& [bot, unlocks] : by_channel)
        queue_unlock_notification(tx, ctx, *recipient, bot, unlocks, now);
    schedule_subscriber(tx, recipient->user_id, plan.next_check, plan.is_urgent, !by_channel.empty());
    // Last, because this wakes the subscriber again.
    for (const auto& unlock : plan.to_notify)
        if (const auto& course = now.at(unlock.course_id);
            !unlock.is_backfill && course.finished_by == unlock.lesson_id)
            save_notification_request(
                tx, completion_notification(recipient->user_id, unlock.course_id, course.title));
    return claimed_user_id;
}

void notify_if_course_completed(db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id)
{
    const auto user_id = find_user_if_completed(tx, course_id, stepik_user_id);
    if (!user_id)
        return;
    const auto now = snapshot_courses(courses::read_student_snapshot(tx, *user_id));
    const auto found = now.find(course_id);
    if (found == now.end())
        return;
    const auto& course = found->second;
    if (course.suppression_cause.empty() && course.unlocked_count > 0 && course.finished_by != 0 &&
        !course.lessons.at(course.finished_by).is_pending)
        save_notification_request(tx, completion_notification(*user_id, course_id, course.title));
}

} // namespace coursegate::telegram_bot
