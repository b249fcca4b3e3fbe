// Decides which notification a student gets now and by which channel, and stores it.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "storage/notifications.hpp"

namespace coursegate::telegram_bot {

// Queues the notifications that are due for `recipient`, and schedules their next check. `tx` must have claimed them
// with claim_due_subscriber(). A crash before the commit changes nothing; after it, any instance sends the queued
// messages and emails.
void notify_student(db::transaction& tx, const bot_context& ctx, const subscriber& recipient, bool has_mail);

// Call after a pass. Requests the completion notification if the student has completed the course and has videos in it.
// If the last lesson's video is still being unlocked, notify_student() requests it later, after announcing that
// video. Idempotent.
void notify_if_course_completed(db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id);

} // namespace coursegate::telegram_bot
