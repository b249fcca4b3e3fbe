// Everything a student can ask the bot for, one function each; handlers/routes.cpp maps commands and buttons
// to them.
#pragma once

#include "handlers/conversation/turn.hpp"

namespace coursegate::telegram_bot {

// start.cpp: the greeting and the first menu; "/start <payload>" leads to a lesson ("lesson_<id>"), to the
// site ("site"), to the ways of linking ("link"), or links an account ("link_<token>", an invitation or a button of the site)
async::task<response> start(tools& with, const turn& t);
async::task<response> help(tools& with, const turn& t);
async::task<response> only_text(tools& with, const turn& t); // to a photo, a voice message, …

// asking.cpp: what is asked most, and a question to a person
async::task<void> add_help_buttons(tools& with, const turn& t, message& help_message);
async::task<response> show_faq_entry(tools& with, const turn& t); // button "faq_<entry>"
// buttons "ask", "ask_<course>", "ask_school", "ask_more_<question>"
async::task<response> begin_question(tools& with, const turn& t);
async::task<response> send_question(tools& with, const turn& t); // questions "ask.…"

// menu.cpp: courses → modules → lessons, in one message that changes
async::task<response> show_courses(tools& with, const turn& t); // button "courses"
async::task<response> show_modules(tools& with, const turn& t); // button "back_<course>"
async::task<response> show_module(tools& with, const turn& t);  // button "sec_<course>_<module>_<page>"
async::task<response> show_lesson(tools& with, const turn& t);  // lesson.cpp: "lesson_<course>_<lesson>"

// own_lists.cpp
async::task<response> my_videos(tools& with, const turn& t); // what is open; also button "my_<page>"
async::task<response> why(tools& with, const turn& t);       // what is locked, and what to do
async::task<response> next_lesson(tools& with, const turn& t);

// checks.cpp: "check me now"; the message changes when the answer comes
async::task<response> check_now(tools& with, const turn& t); // also button "check_<course>_<lesson>"

// own_settings.cpp
async::task<response> choose_language(tools& with, const turn& t); // also button "lang_<language>"
async::task<response> choose_notices(tools& with, const turn& t);  // also buttons "notify_…"
async::task<response> open_site(tools& with, const turn& t);       // a link that signs in once
async::task<response> stop(tools& with, const turn& t); // no more notices here; also button "stop_…"

// linking.cpp: links a Telegram account to an account here
async::task<response> offer_linking(tools& with, const turn& t);  // to a stranger; also buttons "link_…"
async::task<response> link_by_token(tools& with, const turn& t);  // "/start link_<token>"
async::task<response> link_by_phone(tools& with, const turn& t);  // somebody shared their own number
async::task<response> answer_linking(tools& with, const turn& t); // questions "link.…"
response in_private(const turn& t); // to a group: proofs and orders belong in a private chat

} // namespace coursegate::telegram_bot
