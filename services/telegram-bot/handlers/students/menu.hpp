// The menu: courses → modules → lessons → a lesson's card, in one message that changes.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "handlers/students/course_outline.hpp"
#include "handlers/students/visible_courses.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// The menu's first screen: the list of courses. With a single course it is that course, or its modules for a
// person without progress in it. `greeting` is HTML and goes above the menu. What is happening now comes
// before the courses, and the tabs after them.
message main_menu(const bot_context& ctx, const update_context& update, const visible_courses& visible,
    const std::string& greeting = {});

// "← Home": the fallback button for screens that lead nowhere else.
button home_button(const update_context& update);

// The response to outdated buttons and guessed course ids.
message course_removed_message(const update_context& update);

// lesson_card.cpp: a lesson's card, and the action in it: the author's email can be tapped.
std::string next_action_text(const lesson_card& card);
message lesson_card_message(const bot_context& ctx, const update_context& update,
    const visible_courses& visible, const lesson_card& card);

// For a deep link that has only a lesson's id: shows the lesson's card, or a choice of the courses that have
// it.
async::task<response> show_lesson_by_id(
    bot_context& ctx, const update_context& update, std::int64_t lesson_id);

// After the sign-in the bot offers `lesson_id`, unless that is 0.
button connect_stepik_button(const update_context& update, std::int64_t lesson_id = 0);

} // namespace coursegate::telegram_bot
