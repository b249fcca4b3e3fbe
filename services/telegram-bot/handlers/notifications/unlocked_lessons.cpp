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

// The current state of the student's lessons and courses. Notifications describe this state, not that of the event.
struct lesson_snapshot
{
    lesson_unlock::lesson_status status = lesson_unlock::lesson_status::pending;
    std::size_t position = 0;  // in its course
    bool is_unlocking = false; // the student has earned it, and Boomstream has not confirmed it yet
    bool is_unlocked_by_date = false;
    unlocked_video video;
};

struct course_snapshot
{
    std::string title;
    // Why the student gets no more notifications about this course; empty if they do get them.
    std::string_view suppression_reason;
    std::int64_t unlocked_count = 0;
    bool has_unlocking_lesson = false;
    // The student has followed a lesson link, or refreshed their progress, in the last ten minutes.
    bool is_on_site = false;
    // The lesson whose pass completed the course; 0 while the course is not completed.
    std::int64_t completing_lesson_id = 0;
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

std::string_view find_suppression_reason(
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
        course.suppression_reason = find_suppression_reason(snapshot, student_course);
        base::time_point last_pass{};
        bool is_completed = true;
        courses::next_action_chooser chooser(student_course, snapshot.now);
        courses::for_each_lesson(snapshot, student_course, [&](const courses::visible_lesson& lesson) {
            chooser.add(lesson);
            course.unlocked_count += lesson.state == courses::display_state::open ? 1 : 0;
            course.has_unlocking_lesson =
                course.has_unlocking_lesson || lesson.state == courses::display_state::unlocking;
            const auto id = lesson.trail.lesson.id;
            const bool is_passed = lesson.trail.progress && lesson.trail.progress->passed;
            is_completed = is_completed && (is_passed || lesson.trail.lesson.gradable_steps == 0);
            if (is_passed && lesson.trail.progress->latest_passed_at.value_or(last_pass) >= last_pass) {
                last_pass = lesson.trail.progress->latest_passed_at.value_or(last_pass);
                course.completing_lesson_id = id;
            }
            const auto containing_course_count = std::count_if(
                snapshot.courses.begin(), snapshot.courses.end(), [&](const courses::student_course& other) {
                    return other.syllabus->index_by_lesson.contains(id);
                });
            lesson_snapshot entry;
            entry.status = lesson_status_of(lesson);
            entry.is_unlocking = lesson.state == courses::display_state::unlocking;
            entry.is_unlocked_by_date = is_unlocked_by_date(lesson.trail);
            entry.position = course.lessons.size();
            auto path = "/lessons/" + std::to_string(id);
            if (containing_course_count > 1) // the link must name the course
                path += "?course=" + std::to_string(student_course.course.id);
            entry.video = {.course_id = student_course.course.id,
                .lesson_id = id,
                .title = lesson.trail.lesson.name(),
                .path = std::move(path),
                .course_title = course.title};
            course.lessons.emplace(id, std::move(entry));
        });
        course.next_video = chooser.current_video();
        if (!is_completed)
            course.completing_lesson_id = 0;
    }
    return out;
}

void refresh_unlock_status(lesson_unlock& unlock, const course_snapshots& courses_by_id)
{
    const auto course = courses_by_id.find(unlock.course_id);
    if (course == courses_by_id.end()) {
        unlock.status = lesson_unlock::lesson_status::pending;
        return;
    }
    unlock.course_has_unlocking_lesson = course->second.has_unlocking_lesson;
    const auto lesson = course->second.lessons.find(unlock.lesson_id);
    unlock.status = lesson == course->second.lessons.end() ? lesson_unlock::lesson_status::pending
                                                           : lesson->second.status;
}

unlock_summary summarize_unlocks(std::vector<lesson_unlock> unlocks, const course_snapshots& courses_by_id)
{
    const auto position_of = [&](const lesson_unlock& unlock) {
        return std::pair(
            unlock.course_id, courses_by_id.at(unlock.course_id).lessons.at(unlock.lesson_id).position);
    };
    std::sort(unlocks.begin(), unlocks.end(),
        [&](const lesson_unlock& a, const lesson_unlock& b) { return position_of(a) < position_of(b); });
    unlock_summary out;
    std::int64_t last_summarized_course_id = 0;
    for (const auto& unlock : unlocks) {
        const auto& course = courses_by_id.at(unlock.course_id);
        if (!unlock.is_backfill)
            out.videos.push_back(course.lessons.at(unlock.lesson_id).video);
        else if (last_summarized_course_id != unlock.course_id) {
            last_summarized_course_id = unlock.course_id;
            out.courses.push_back({course.title, course.unlocked_count});
        }
    }
    courses::next_action next;
    for (const auto& video : out.videos)
        next = std::min(next, courses_by_id.at(video.course_id).next_video, courses::comes_before);
    if (next.has_video())
        out.next = courses_by_id.at(next.course_id).lessons.at(next.lesson_id).video;
    return out;
}

// An author can unlock videos for anybody (manually, as a gift or for a guest), so the sender limits apply. Drops the
// unlocks that they forbid. Returns the token for the link "Block this sender", if the notification needs one.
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
    const delivery_channel& channel, std::vector<lesson_unlock> unlocks,
    const course_snapshots& courses_by_id)
{
    const auto token = filter_unsolicited(tx, recipient, unlocks);
    if (unlocks.empty())
        return;
    const texts::localizer tr(ctx.texts, recipient.locale, recipient.now);
    const auto summary = summarize_unlocks(unlocks, courses_by_id);
    new_notification notification;
    notification.id = base::new_uuid();
    notification.bot = channel.bot;
    notification.unlocks = unlocks;
    // A date unlocks a lesson for a whole cohort at once, and those messages must not delay the others.
    notification.has_broadcast_priority = std::ranges::all_of(unlocks, [&](const lesson_unlock& unlock) {
        return courses_by_id.at(unlock.course_id).lessons.at(unlock.lesson_id).is_unlocked_by_date;
    });
    auto by_telegram = unlock_message(ctx, tr, summary);
    auto by_mail = unlock_email(ctx, tr, summary);
    if (token)
        add_block_sender_link(ctx, tr, *token, by_telegram, by_mail);
    enqueue_notification(tx, recipient, notification, std::move(by_telegram), std::move(by_mail));
}

using unlocks_by_channel = std::map<delivery_channel, std::vector<lesson_unlock>>;

constexpr std::chrono::minutes email_delay{3};

// Drops the unlocks whose video the student has already opened, and delays the email while the student is on the site
// and may still open the others. Returns whether any unlock was delayed.
bool filter_email_unlocks(db::transaction& tx, const subscriber& recipient,
    const course_snapshots& courses_by_id, unlocks_by_channel& by_channel)
{
    const auto by_email = by_channel.find(delivery_channel::email());
    if (by_email == by_channel.end())
        return false;
    auto& unlocks = by_email->second;
    for (const auto& unlock : unlocks)
        if (unlock.is_played)
            drop_unlock(tx, recipient.user_id, unlock, "the student has opened the video");
    std::erase_if(unlocks, [](const lesson_unlock& unlock) { return unlock.is_played; });
    const auto delayed_count = std::erase_if(unlocks, [&](const lesson_unlock& unlock) {
        return courses_by_id.at(unlock.course_id).is_on_site &&
               recipient.now < unlock.enqueued_at + email_delay;
    });
    if (unlocks.empty())
        by_channel.erase(by_email);
    return delayed_count > 0;
}

// Returns the student's waiting unlocks, or drops them all if the account is gone or has muted the topic.
std::vector<lesson_unlock> load_wanted_unlocks(db::transaction& tx, const subscriber& recipient)
{
    auto waiting = list_waiting_unlocks(tx, recipient.user_id);
    if (recipient.has_account && !recipient.has_muted(events::topics::lessons))
        return waiting;
    for (const auto& unlock : waiting)
        drop_unlock(tx, recipient.user_id, unlock,
            recipient.has_account ? "topic is turned off" : "account not found");
    return {};
}

// Plans from the lessons' current state, which may have changed since their events. Drops the unlocks that will never
// be announced.
notification_plan plan_unlocks(db::transaction& tx, const subscriber& recipient,
    std::vector<lesson_unlock> waiting, const course_snapshots& courses_by_id)
{
    std::erase_if(waiting, [&](const lesson_unlock& unlock) {
        const auto course = courses_by_id.find(unlock.course_id);
        const bool is_suppressed =
            course != courses_by_id.end() && !course->second.suppression_reason.empty();
        if (is_suppressed)
            drop_unlock(tx, recipient.user_id, unlock, std::string(course->second.suppression_reason));
        return is_suppressed;
    });
    for (auto& unlock : waiting)
        refresh_unlock_status(unlock, courses_by_id);
    auto plan = plan_notifications(waiting, recipient.notified_at, recipient.now);
    for (const auto& [unlock, reason] : plan.drops)
        drop_unlock(tx, recipient.user_id, unlock, reason);
    return plan;
}

// Different bots may serve the student's courses. Drops the unlocks for which no channel reaches the student.
unlocks_by_channel group_by_channel(db::transaction& tx, const bot_context& ctx, const subscriber& recipient,
    bool has_mail, const std::vector<lesson_unlock>& unlocks)
{
    unlocks_by_channel by_channel;
    if (unlocks.empty())
        return by_channel;
    const channel_selector selector(tx, ctx, recipient, has_mail);
    for (const auto& unlock : unlocks) {
        if (const auto channel = selector.channel_for(unlock.course_id, unlock.has_telegram_failed))
            by_channel[*channel].push_back(unlock);
        else
            drop_unlock(tx, recipient.user_id, unlock, "student is unreachable");
    }
    return by_channel;
}

// Queues one notification for each channel, and schedules the student's next check.
void announce_unlocks(db::transaction& tx, const bot_context& ctx, const subscriber& recipient, bool has_mail,
    const notification_plan& plan, const course_snapshots& courses_by_id)
{
    auto by_channel = group_by_channel(tx, ctx, recipient, has_mail, plan.to_notify);
    auto next_check = plan.next_check;
    const bool is_email_delayed = filter_email_unlocks(tx, recipient, courses_by_id, by_channel);
    if (is_email_delayed)
        next_check = std::min(next_check.value_or(base::time_point::max()), recipient.now + email_delay);
    for (const auto& [channel, unlocks] : by_channel)
        queue_unlock_notification(tx, ctx, recipient, channel, unlocks, courses_by_id);
    schedule_subscriber(tx, recipient.user_id,
        {.due_at = next_check,
            .is_claimed_first = plan.has_fresh_unlock_left,
            .was_notified = !by_channel.empty()});
}

// Requests a congratulation for each course that one of these lessons has completed.
void request_completion_notifications(db::transaction& tx, const subscriber& recipient,
    const std::vector<lesson_unlock>& unlocks, const course_snapshots& courses_by_id)
{
    for (const auto& unlock : unlocks) {
        const auto& course = courses_by_id.at(unlock.course_id);
        if (!unlock.is_backfill && course.completing_lesson_id == unlock.lesson_id)
            save_notification_request(
                tx, completion_notification(recipient.user_id, unlock.course_id, course.title));
    }
}

} // namespace

void notify_student(db::transaction& tx, const bot_context& ctx, const subscriber& recipient, bool has_mail)
{
    auto waiting = load_wanted_unlocks(tx, recipient);
    const auto quiet = quiet_hours_of(recipient);
    const auto quiet_ends_at = quiet ? quiet_until(*quiet, recipient.now) : std::nullopt;
    // The same claim also covers the notifications that other daemons have requested for this person.
    const bool has_deferred_requests =
        send_requested_notifications(tx, ctx, recipient, has_mail, quiet_ends_at.has_value());
    if (waiting.empty() && !has_deferred_requests) {
        schedule_subscriber(tx, recipient.user_id, {.due_at = std::nullopt});
        return;
    }
    if (quiet_ends_at) {
        const bool has_fresh_unlock = !std::ranges::all_of(waiting, &lesson_unlock::is_backfill);
        schedule_subscriber(
            tx, recipient.user_id, {.due_at = quiet_ends_at, .is_claimed_first = has_fresh_unlock});
        return;
    }

    const auto courses_by_id = snapshot_courses(courses::read_student_snapshot(tx, recipient.user_id));
    const auto plan = plan_unlocks(tx, recipient, std::move(waiting), courses_by_id);
    announce_unlocks(tx, ctx, recipient, has_mail, plan, courses_by_id);
    // This comes last, because announce_unlocks() would overwrite the due time that a request sets.
    request_completion_notifications(tx, recipient, plan.to_notify, courses_by_id);
}

void notify_if_course_completed(db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id)
{
    const auto user_id = find_user_if_completed(tx, course_id, stepik_user_id);
    if (!user_id)
        return;
    const auto courses_by_id = snapshot_courses(courses::read_student_snapshot(tx, *user_id));
    const auto found = courses_by_id.find(course_id);
    if (found == courses_by_id.end())
        return;
    const auto& course = found->second;
    if (course.suppression_reason.empty() && course.unlocked_count > 0 && course.completing_lesson_id != 0 &&
        !course.lessons.at(course.completing_lesson_id).is_unlocking)
        save_notification_request(tx, completion_notification(*user_id, course_id, course.title));
}

} // namespace coursegate::telegram_bot
