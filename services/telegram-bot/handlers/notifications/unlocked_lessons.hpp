// Decides which notification a student gets now and by which channel, and stores it.
#pragma once

#include "handlers/conversation/update_context.hpp"

namespace coursegate::telegram_bot {

// Claims the most urgent student who is due, queues their notifications, and returns their id; nullopt if nobody is
// due. `claimed_user_id` is set right after the claim, so that the caller can postpone that student if this function
// throws. A crash before the commit changes nothing; after it, any instance sends the queued messages and emails.
std::optional<base::uuid> notify_next_student(
    db::transaction& tx, const bot_context& ctx, bool has_mail, std::optional<base::uuid>& claimed_user_id);

// Call after a pass. Requests the completion notification if the student has completed the course and has videos in it.
// If the last lesson's video is still being unlocked, notify_next_student() requests it later, after announcing that
// video. Idempotent.
void notify_if_course_completed(db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id);

} // namespace coursegate::telegram_bot
