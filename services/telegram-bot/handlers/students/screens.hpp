// Everything a student can ask the bot for, one function each; handlers/routes.cpp maps commands and buttons
// to them.
#pragma once

#include "handlers/conversation/update_context.hpp"

namespace coursegate::telegram_bot {

// start.cpp: the greeting and the first menu; "/start <payload>" leads to a lesson ("lesson_<id>"), to the site
// ("site"), to the linking options ("link"), or links an account ("link_<token>", an invitation or a button of the
// site)
async::task<response> handle_start(bot_context& ctx, const update_context& update);
async::task<response> show_help(bot_context& ctx, const update_context& update);
// Answers a photo, a voice message and the like.
async::task<response> handle_non_text_message(bot_context& ctx, const update_context& update);

// tabs.cpp: commands and buttons that are named after the tabs; Home is show_courses()
async::task<response> show_library(bot_context& ctx, const update_context& update);
async::task<response> show_catalog(bot_context& ctx, const update_context& update);
async::task<response> show_profile(bot_context& ctx, const update_context& update);

// support.cpp: the FAQ and support questions
async::task<void> add_help_buttons(bot_context& ctx, const update_context& update, message& help_message);
async::task<response> show_faq_entry(bot_context& ctx, const update_context& update); // button "faq_<entry>"
// buttons "ask", "ask_<course>", "ask_school", "ask_more_<question>"
async::task<response> prompt_support_question(bot_context& ctx, const update_context& update);
// Prompts "ask.…".
async::task<response> send_support_question(bot_context& ctx, const update_context& update);

// menu.cpp: courses → modules → lessons, in one message that changes
async::task<response> show_courses(bot_context& ctx, const update_context& update); // button "courses"
async::task<response> show_modules(bot_context& ctx, const update_context& update); // button "back_<course>"
// Button "sec_<course>_<module>_<page>".
async::task<response> show_module(bot_context& ctx, const update_context& update);
// lesson_card.cpp: "lesson_<course>_<lesson>"
async::task<response> show_lesson(bot_context& ctx, const update_context& update);

// Handles any other text. Without a match, it offers to send the text to support.
async::task<response> search_lessons(bot_context& ctx, const update_context& update);
// What is unlocked; also button "my_<page>".
async::task<response> show_my_videos(bot_context& ctx, const update_context& update);
// What is locked, and what to do.
async::task<response> show_locked_lessons(bot_context& ctx, const update_context& update);
async::task<response> show_next_lesson(bot_context& ctx, const update_context& update);

// progress_refresh.cpp: "Refresh progress"; the message changes when the response comes
// Also button "check_<course>_<lesson>".
async::task<response> refresh_progress(bot_context& ctx, const update_context& update);

// settings.cpp
// Also button "lang_<language>".
async::task<response> choose_language(bot_context& ctx, const update_context& update);
// Also buttons "notify_…".
async::task<response> configure_notifications(bot_context& ctx, const update_context& update);
// A link that signs in once.
async::task<response> send_sign_in_link(bot_context& ctx, const update_context& update);
// No more notifications here; also button "stop_…".
async::task<response> disable_notifications(bot_context& ctx, const update_context& update);

// Shows an unlinked user the ways to link; also handles the buttons "link_…".
async::task<response> show_link_options(bot_context& ctx, const update_context& update);
async::task<response> link_by_token(bot_context& ctx, const update_context& update); // "/start link_<token>"
// Somebody shared their own number.
async::task<response> link_by_phone(bot_context& ctx, const update_context& update);
// Prompts "link.…".
async::task<response> handle_linking_input(bot_context& ctx, const update_context& update);
// The reply in a group to anything that belongs in a private chat, such as account linking and orders.
response private_chat_only_reply(const update_context& update);

// support.cpp: keeps the text that was just written, and adds a button that sends it to support. That prompt waits for
// no further text.
inline constexpr std::string_view draft_step = "draft";
response offer_to_send(const update_context& update, response reply);

} // namespace coursegate::telegram_bot
