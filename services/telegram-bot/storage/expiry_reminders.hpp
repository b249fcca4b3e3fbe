// People not yet notified that their course access expires soon. They have no table: a notification's id is derived
// from the person, the course and its end, so each end is announced once, however often this runs.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct expiry_reminder
{
    base::uuid user_id{};
    std::int64_t course_id = 0;
    std::string title; // the course's id if it has no title
    base::time_point closes_at{};
    base::uuid notification_id{};
    bool has_telegram_failed = false; // Telegram did not deliver the notification: send it by email
};

struct expiry_reminder_page
{
    std::vector<expiry_reminder> reminders;
    std::optional<base::uuid> last{}; // the last account checked; nullopt: all were checked
};

// Checks a few hundred accounts after the cursor `after`. Finds people with unlocked videos in a course that ends
// within a week, except those who have left the course.
expiry_reminder_page find_due_expiry_reminders(db::transaction& tx, const std::optional<base::uuid>& after);

// Records that no channel reaches the person, so that the reminder is not found again.
void record_unreachable(db::transaction& tx, const expiry_reminder& reminder);

} // namespace coursegate::telegram_bot
