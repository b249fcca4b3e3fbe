// The screens of /admin, shown by editing one message, and their shared parts.
#pragma once

#include "domain/callback.hpp"
#include "domain/pages.hpp"
#include "handlers/conversation/questions.hpp"
#include "handlers/conversation/turn.hpp"
#include "handlers/conversation/wording.hpp"

#include "coursegate/site/staff.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {

// menu.cpp: which button leads to which screen; the first is today
async::task<response> staff_menu(tools& with, const turn& t);   // /admin, buttons "staff_…"
async::task<response> answer_staff(tools& with, const turn& t); // questions "staff.…"
async::task<response> show_today(tools& with, const turn& t, const callback_words& pressed);

// trouble.cpp: what is stuck, by cause, and dead letters
async::task<response> show_trouble(tools& with, const turn& t, const callback_words& pressed);
async::task<response> ask_why_retry(tools& with, const turn& t, const callback_words& pressed);
async::task<response> ask_why_redrive(tools& with, const turn& t, const callback_words& pressed);

// students.cpp: find a student, and see why a lesson is open or closed
async::task<response> ask_for_student(tools& with, const turn& t, const callback_words& pressed);
async::task<response> show_found_students(tools& with, const turn& t); // handles the answer
async::task<response> show_student(tools& with, const turn& t, const callback_words& pressed);
async::task<response> show_lessons(tools& with, const turn& t, const callback_words& pressed);
async::task<response> show_trail(tools& with, const turn& t, const callback_words& pressed);

// requests.cpp: changes, each with a reason
async::task<response> ask_why_open(tools& with, const turn& t, const callback_words& pressed);
async::task<response> ask_why_close(tools& with, const turn& t, const callback_words& pressed);
async::task<response> make_request(tools& with, const turn& t); // handles the reason
async::task<response> leave_neutral(tools& with, const turn& t, const callback_words& pressed);
async::task<response> show_request(tools& with, const turn& t, const callback_words& pressed);

// answers.cpp: the answer to a student's question
async::task<response> begin_answer(tools& with, const turn& t); // button "reply_<question>"
async::task<response> send_answer(tools& with, const turn& t);  // questions "reply.…"

// --- Pieces ---

// The admin area is for staff, in a private chat. Returns the refusal for other people, for staff who must
// first open the commands on the site, and for members of a team without the right `needed`; nullopt if the
// caller may enter.
std::optional<message> not_for_staff(const tools& with, const turn& t, site::right needed);
// The courses where a member holds `needed` count as own. The gateway authorises each call to it again.
site::staff_rights rights_in(const turn& t, site::right needed = site::right::students);

// "Why?", for the audit log; `known` says what is to be done once it is answered.
response ask_reason(const turn& t, const std::string& what, const nlohmann::json& known);

// The gateway's refusal in the reader's language, with a "Back" button.
message refused(const texts::voice& say_it, std::string_view refusal);
// "12 s", "3 min", "2 h"
std::string short_time(const texts::voice& say_it, double seconds);
// "◀️ Back ▶️" below a list; the page's number, from 0, is appended to `data`.
std::vector<button> page_row(
    const texts::voice& say_it, const page& here, const std::string& data, std::string back);

inline constexpr std::string_view back_to_admin = "staff_today";

} // namespace coursegate::telegram_bot
