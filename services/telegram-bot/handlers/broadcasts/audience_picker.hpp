// Choosing a broadcast's audience: the course, and which of its students.
#pragma once

#include "domain/broadcast_audience_and_pacing.hpp"
#include "handlers/staff/screens.hpp"
#include "storage/broadcasts.hpp"

#include <string>

namespace coursegate::telegram_bot {

// True for the course's author or an admin, and only in a bot that serves the course. Checked at every step,
// because a role can be revoked between two steps.
bool can_message_students(const update_context& update, std::int64_t course_id);
response permission_denied_reply(const update_context& update);

// "cast_new", or "cast_new_<course>"; leads to "cast_to_<course>_<audience>"
async::task<response> show_course_picker(
    bot_context& ctx, const update_context& update, const callback_args& args);
// "cast_passed_<course>_<page>", "cast_unpassed_…"
async::task<response> show_lesson_picker(
    bot_context& ctx, const update_context& update, const callback_args& args);

// "Passed “Loops”", as plain text; `lesson` is the lesson's title, if the audience names a lesson and the title is
// known.
std::string audience_title(
    const texts::localizer& tr, const audience& audience, const std::string& lesson = {});
std::string audience_title(const texts::localizer& tr, const broadcast& broadcast);

} // namespace coursegate::telegram_bot
