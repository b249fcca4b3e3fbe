// /admin: maps its buttons and prompts to screens, and shows the first screen, "today".
#include "clients/staff_api.hpp"
#include "handlers/staff/screens.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using site::right;
using texts::msg;

async::task<response> cancel_prompt(bot_context& ctx, const update_context& update, const callback_args& args)
{
    auto out = co_await show_today_summary(ctx, update, args);
    clear_prompt(out, update);
    co_return out;
}

// For the button below an incident's message. That message must stay, because it updates itself, so the response is a
// new message.
async::task<response> send_problems_message(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    auto out = co_await show_problems(ctx, update, args);
    for (auto& reply : out.replies)
        reply.edited_message_id = 0;
    co_return out;
}

constexpr std::array<menu_screen, 14> screens{{
    {"today", show_today_summary, right::member},
    {"never", cancel_prompt, right::member},
    {"problems", show_problems, right::students},
    {"incident", send_problems_message, right::students},
    {"again", prompt_retry_reason, right::students},
    {"back", prompt_redrive_reason, right::owner},
    {"find", prompt_student_search, right::students},
    {"student", show_student, right::students},
    {"lessons", show_lessons, right::students},
    {"lesson", show_access_details, right::students},
    {"open", prompt_unlock_reason, right::students},
    {"close", prompt_lock_reason, right::students},
    {"neutral", use_default_student_text, right::students},
    {"order", show_request_status, right::students},
}};

// A button of a removed screen or of a disabled module leads to the first screen.
const menu_screen& find_screen(const bot_context& ctx, std::string_view word)
{
    for (const auto& screen : screens)
        if (screen.word == word)
            return screen;
    for (const auto& screen : ctx.hooks.staff_screens)
        if (screen.word == word)
            return screen;
    return screens.front();
}

// The lines are numbered, because several buttons can have the same label.
message today_message(const bot_context& ctx, const texts::localizer& localizer, const today_summary& today)
{
    message reply;
    reply.html = "<b>" + escape_html(today.headline) + "</b>\n";
    for (int ordinal = 0; const auto& line : today.lines) {
        const auto number = std::to_string(++ordinal) + ". ";
        reply.html += "\n" + number + escape_truncated(line.sentence, 200);
        if (!line.facts.empty())
            reply.html += " <i>" + escape_truncated(line.facts, 120) + "</i>";
        if (ctx.site.empty())
            continue;
        if (ordinal % 2 == 1)
            reply.rows.emplace_back();
        reply.rows.back().push_back(url_button(number + line.label, ctx.site + line.page));
    }
    if (std::ranges::all_of(today.lines, &today_summary::line::is_news))
        reply.html += "\n✅ " + localizer.text(msg("All caught up. Nothing needs your attention."));
    return reply;
}

} // namespace

async::task<response> handle_staff_menu(bot_context& ctx, const update_context& update)
{
    const callback_args args(
        update.update.kind == update_kind::button_pressed ? update.update.data : back_to_admin);
    const auto screen = find_screen(ctx, args.string_at(1));
    if (auto rejection = check_staff_access(ctx, update, screen.permission))
        co_return response::edit_or_send(update, std::move(*rejection));
    co_return co_await screen.show(ctx, update, args);
}

async::task<response> show_stats(bot_context& ctx, const update_context& update)
{
    auto out = co_await handle_staff_menu(ctx, update);
    if (!check_staff_access(ctx, update, right::students) && !ctx.site.empty()) {
        auto& rows = out.replies.front().content.rows;
        rows.insert(rows.begin(), std::vector<button>{url_button("📊 " + update.tr.text(msg("Analytics")),
                                      ctx.site + "/admin/analytics")});
    }
    co_return out;
}

async::task<response> handle_staff_input(bot_context& ctx, const update_context& update)
{
    // A prompt needs the permission of the screen that asked it; the permission may have been revoked since.
    const bool is_reason_step = update.prompt->step == "staff.reason";
    const auto requested_by =
        is_reason_step ? nlohmann::json::parse(update.prompt->data).at("do").get<std::string>() : "find";
    if (auto rejection = check_staff_access(ctx, update, find_screen(ctx, requested_by).permission)) {
        response out(std::move(*rejection));
        if (update.account && !update.account->is_locked)
            clear_prompt(out, update);
        co_return out;
    }
    if (is_reason_step)
        co_return co_await submit_staff_request(ctx, update);
    co_return co_await show_found_students(ctx, update);
}

async::task<response> show_today_summary(bot_context& ctx, const update_context& update, const callback_args&)
{
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto& tr = update.tr;
    const auto today = co_await gateway.fetch_today_summary(tr.language(), update.account->locale.time_zone);
    const auto rights = staff_permissions(update);
    message reply;
    if (today)
        reply = today_message(ctx, tr, *today);
    else // the buttons below may still work
        reply.html = "<b>" + tr.text(msg("Today")) + "</b>";
    for (const auto add_buttons : ctx.hooks.on_staff_menu)
        co_await add_buttons(ctx, update, reply);
    if (rights.is_staff())
        reply.rows.push_back({callback_button("👤 " + tr.text(msg("Find a student")), "staff_find"),
            callback_button("⚠️ " + tr.text(msg("Problems")), "staff_problems")});
    if (rights.can_edit_any())
        reply.rows.push_back({callback_button("📣 " + tr.text(msg("Message students")), "cast_new"),
            callback_button("🗂 " + tr.text(msg("Recent broadcasts")), "cast_list")});
    else if (rights.is_staff())
        reply.rows.push_back({callback_button("🗂 " + tr.text(msg("Recent broadcasts")), "cast_list")});
    reply.rows.push_back({callback_button("🔄 " + tr.text(msg("Refresh")), std::string(back_to_admin))});
    if (!ctx.site.empty()) {
        reply.rows.back().push_back(url_button(tr.text(msg("Admin area")), ctx.site + "/admin"));
    }
    co_return response::edit_or_send(update, std::move(reply));
}

} // namespace coursegate::telegram_bot
