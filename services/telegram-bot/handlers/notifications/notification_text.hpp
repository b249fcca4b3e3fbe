// The texts of notifications, for Telegram and for email: unlocked videos, expiring access, and notifications that
// other daemons request.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/events/notification_requested.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct unlocked_video
{
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string title; // as Stepik has it
    std::string path;  // of its page: "/lessons/501"
    std::string course_title{};
};

// The summary of a course in which many videos unlocked at once: how many are unlocked now.
struct unlocked_course
{
    std::string title;
    std::int64_t videos = 0;
};

struct unlock_summary
{
    std::vector<unlocked_video> videos;
    std::vector<unlocked_course> courses;
    std::optional<unlocked_video> next{}; // what to watch first; it may be older than `videos`
};

// A course to which access expires soon.
struct expiring_course
{
    std::string title;
    base::time_point closes_at{};
};

// The first button plays `summary.next`. If that is not one of the announced videos, a second button plays the first of
// those.
message unlock_message(const bot_context& ctx, const texts::localizer& tr, const unlock_summary& summary);

struct email_text
{
    std::string subject;
    std::string text;
};
email_text unlock_email(const bot_context& ctx, const texts::localizer& tr, const unlock_summary& summary);

message expiry_message(const bot_context& ctx, const texts::localizer& tr, const expiring_course& course);
email_text expiry_email(const bot_context& ctx, const texts::localizer& tr, const expiring_course& course);

// Congratulates a student on completing a course. Its deduplication key lets it go out only once.
events::notification_requested completion_notification(
    const base::uuid& user_id, std::int64_t course_id, const std::string& title);

message notification_as_message(
    const bot_context& ctx, const texts::localizer& tr, const events::notification_requested& notification);
email_text notification_as_email(
    const bot_context& ctx, const texts::localizer& tr, const events::notification_requested& notification);

// Adds the button and the link by which the recipient blocks the notification's sender
// (storage/unsolicited_notification_limits.hpp).
void add_block_sender_link(const bot_context& ctx, const texts::localizer& tr, const base::uuid& token,
    message& by_telegram, email_text& by_mail);

} // namespace coursegate::telegram_bot
