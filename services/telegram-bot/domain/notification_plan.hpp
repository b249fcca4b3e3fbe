// Decides when a student is notified: soon, but with one message for ten videos that unlock together.
#pragma once

#include "coursegate/base/clock.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// An unlocked lesson that the student has not been notified about yet.
struct lesson_unlock
{
    // The lesson's current state. The event may be outdated, and students are notified of the current state.
    enum class lesson_status
    {
        unlocked,
        pending, // another part is still being unlocked, or something blocks it for now
        locked,  // staff have locked it since
    };

    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    // The lesson was passed before the account or the video existed. It gets no notification of its own, only an entry
    // in one summary of its course.
    bool is_backfill = false;
    base::time_point enqueued_at{};
    bool has_telegram_failed = false;
    // The course's summary was already sent, so further backfill gets no notification.
    bool is_summary_sent = false;
    lesson_status status = lesson_status::unlocked;
    bool course_has_unlocking_lesson = false; // some lesson of the course is being unlocked
    bool is_played = false;                   // the student has pressed Watch already
};

// The wait before a notification, so that lessons that unlock together share it.
inline constexpr std::chrono::milliseconds batch_delay{2'500};
// Lessons that unlock within a minute after a notification share one notification at the end of that minute.
inline constexpr std::chrono::seconds notification_cooldown{60};
// A summary waits until nothing has unlocked for summary_delay and nothing is being unlocked, but no longer than
// max_summary_delay.
inline constexpr std::chrono::seconds summary_delay{120};
inline constexpr std::chrono::hours max_summary_delay{24};
// A lesson that is still not unlocked after this long gets no notification.
inline constexpr std::chrono::hours max_unlock_wait{7 * 24};

struct notification_plan
{
    std::vector<lesson_unlock> to_notify; // now
    struct drop
    {
        lesson_unlock unlock;
        std::string reason;
    };
    std::vector<drop> drops;
    std::optional<base::time_point> next_check{}; // nullopt: nothing is left
    bool has_fresh_unlock_left = false;           // an unlock that is not backfill still waits
};

// `notified_at`: the student's last notification.
notification_plan plan_notifications(const std::vector<lesson_unlock>& waiting,
    std::optional<base::time_point> notified_at, base::time_point now);

} // namespace coursegate::telegram_bot
