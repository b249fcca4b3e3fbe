// The screens of /admin, shown by editing one message, and their shared parts.
#pragma once

#include "domain/callback_data.hpp"
#include "domain/pagination.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/input_prompts.hpp"
#include "handlers/conversation/update_context.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {

// menu.cpp: which button leads to which screen; the first is today
// /admin, buttons "staff_…"
async::task<response> handle_staff_menu(bot_context& ctx, const update_context& update);
// /stats: today, and the way to Analytics
async::task<response> show_stats(bot_context& ctx, const update_context& update);
async::task<response> handle_staff_input(bot_context& ctx, const update_context& update); // prompts "staff.…"
async::task<response> show_today_summary(
    bot_context& ctx, const update_context& update, const callback_args& args);

// failed_grants_screen.cpp: what is stuck, by cause, and dead letters
async::task<response> show_problems(
    bot_context& ctx, const update_context& update, const callback_args& args);
async::task<response> prompt_retry_reason(
    bot_context& ctx, const update_context& update, const callback_args& args);
async::task<response> prompt_redrive_reason(
    bot_context& ctx, const update_context& update, const callback_args& args);

// student_lookup.cpp: find a student, and see why a lesson is locked or unlocked
async::task<response> prompt_student_search(
    bot_context& ctx, const update_context& update, const callback_args& args);
// Handles the search text.
async::task<response> show_found_students(bot_context& ctx, const update_context& update);
async::task<response> show_student(bot_context& ctx, const update_context& update, const callback_args& args);
async::task<response> show_lessons(bot_context& ctx, const update_context& update, const callback_args& args);
async::task<response> show_access_details(
    bot_context& ctx, const update_context& update, const callback_args& args);

// access_and_retry_actions.cpp: changes, each with a reason
async::task<response> prompt_unlock_reason(
    bot_context& ctx, const update_context& update, const callback_args& args);
async::task<response> prompt_lock_reason(
    bot_context& ctx, const update_context& update, const callback_args& args);
// Handles the reason.
async::task<response> submit_staff_request(bot_context& ctx, const update_context& update);
async::task<response> use_default_student_text(
    bot_context& ctx, const update_context& update, const callback_args& args);
async::task<response> show_request_status(
    bot_context& ctx, const update_context& update, const callback_args& args);

// support_replies.cpp: the reply to a student's question
// Button "reply_<question>".
async::task<response> begin_support_reply(bot_context& ctx, const update_context& update);
async::task<response> send_support_reply(bot_context& ctx, const update_context& update); // prompts "reply.…"

// --- Helpers ---

// The admin area is for staff, in a private chat. Returns the rejection for other people, for staff who must first
// enable the commands on the site, and for members of a team without the permission `required_right`; nullopt if the
// caller may enter.
std::optional<message> check_staff_access(
    const bot_context& ctx, const update_context& update, site::right required_right);
// The person's rights, in which a team member's courses count if they hold `required_right` there. The gateway checks
// each call again.
site::staff_rights staff_permissions(
    const update_context& update, site::right required_right = site::right::students);

// The action that waits for a reason, stored as "do" in the prompt's data. Each is named like the screen that asks for
// the reason, so that the screen's permission can be checked again.
enum class staff_action
{
    open,  // unlock a lesson
    close, // lock it
    again, // retry failed grants
    back,  // redrive dead letters
};
BOOST_DESCRIBE_ENUM(staff_action, open, close, again, back)

// Prompts for a reason for the audit log; `prompt_data` describes the pending action.
response prompt_for_reason(
    const update_context& update, const std::string& question, const nlohmann::json& prompt_data);

// The gateway's rejection in the reader's language, with a "Back" button.
message gateway_error_message(const texts::localizer& tr, std::string_view error_code);
// "12 s", "3 min", "2 h"
std::string format_short_duration(const texts::localizer& tr, double seconds);
// "◀️ Back ▶️" below a list; the page's number, from 0, is appended to `data`.
std::vector<button> pagination_row(
    const texts::localizer& tr, const page& current_page, const std::string& data, std::string back_data);

inline constexpr std::string_view back_to_admin = "staff_today";

} // namespace coursegate::telegram_bot
