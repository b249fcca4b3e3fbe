// Decides which notification a student gets now and by which channel, and stores it.
#pragma once

#include "handlers/conversation/update_context.hpp"

namespace coursegate::telegram_bot {

// Notifies the most urgent student who is due and returns their id; nullopt if no student is due. `claimed_user_id` is set as
// soon as the student is known, so that the caller can postpone a student whose notification fails. Everything happens
// in this transaction: a crash before the commit changes nothing, and after it the messages and emails are rows that
// any instance sends.
std::optional<base::uuid> notify_next_student(
    db::transaction& tx, const bot_context& ctx, bool has_mail, std::optional<base::uuid>& claimed_user_id);

// After a pass: if the course is finished and the student has videos in it, requests the completion notification.
// Where the last pass is unlocking a video, notify_next_student does that after the video's notification. A repeat
// changes nothing.
void notify_if_course_completed(db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id);

} // namespace coursegate::telegram_bot
