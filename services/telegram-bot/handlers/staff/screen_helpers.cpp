#include "handlers/staff/screens.hpp"

#include <nlohmann/json.hpp>

#include <cmath>

namespace coursegate::telegram_bot {

using texts::msg;

std::optional<message> check_staff_access(
    const bot_context& ctx, const update_context& update, site::right required_right)
{
    message out;
    if (update.update.is_group)
        out.html = update.tr.text(msg("This information is private. Please send me a direct message."));
    else if (update.account && update.account->is_locked) {
        out.html = "🔐 " + update.tr.text(msg(
                               "Verify your identity on the site to enable these commands for 12 hours."));
        if (!ctx.site.empty())
            out.rows.push_back({url_button(
                update.tr.text(msg("Verify on the site")), ctx.site + "/profile/second-factor/bot")});
    }
    else if (!update.account || !staff_permissions(update, site::right::member).is_staff())
        out.html = update.tr.text(
            msg("This is for course staff only. If you are on the staff, ask an admin to assign your role "
                "on the site."));
    else if (!staff_permissions(update, required_right).is_staff()) {
        out.html =
            update.tr.text(msg("You do not have permission to do this. Ask the course author for access."));
        out.rows.push_back({callback_button(update.tr.text(msg("Back")), std::string(back_to_admin))});
    }
    else
        return std::nullopt;
    return out;
}

site::staff_rights staff_permissions(const update_context& update, site::right required_right)
{
    return update.account && !update.account->is_locked
               ? site::rights_of(
                     update.account->roles, update.account->authors_of, update.account->teams, required_right)
               : site::staff_rights{};
}

response prompt_for_reason(
    const update_context& update, const std::string& question, const nlohmann::json& prompt_data)
{
    message reply;
    reply.html = question + "\n\n" +
                 update.tr.text(
                     msg("Enter a short reason. It is saved in the audit log, where your team can see it."));
    reply.rows.push_back({callback_button(update.tr.text(msg("Cancel")), "staff_never")});
    auto out = response::edit_or_send(update, std::move(reply));
    await_input(out, update, "staff.reason", prompt_data.dump());
    return out;
}

message gateway_error_message(const texts::localizer& tr, std::string_view error_code)
{
    message out;
    if (error_code == "forbidden")
        out.html = tr.text(msg("You have view-only access to this."));
    else if (error_code.ends_with("not_found"))
        out.html = tr.text(msg("This item no longer exists."));
    else if (error_code == "structure_unknown")
        out.html = tr.text(msg("The lessons have not been synced from Stepik yet. Try again in a minute."));
    else
        out.html =
            tr.text(msg("The request was rejected. Try it in the admin area, which shows the reason."));
    out.rows.push_back({callback_button(tr.text(msg("Back")), std::string(back_to_admin))});
    return out;
}

std::string format_short_duration(const texts::localizer& tr, double seconds)
{
    const auto rounded = [](double n) { return std::to_string(static_cast<std::int64_t>(std::llround(n))); };
    if (seconds < 90)
        return tr.text(msg("{n} s"), {{"n", rounded(seconds)}});
    if (seconds < 90 * 60)
        return tr.text(msg("{n} min"), {{"n", rounded(seconds / 60)}});
    return tr.text(msg("{n} h"), {{"n", rounded(seconds / 3600)}});
}

std::vector<button> pagination_row(const texts::localizer& localizer, const page& current_page,
    const std::string& data, std::string back_data)
{
    std::vector<button> out;
    if (current_page.current > 1)
        out.push_back(callback_button("◀️", data + std::to_string(current_page.current - 2)));
    out.push_back(callback_button(localizer.text(msg("Back")), std::move(back_data)));
    if (current_page.current < current_page.total)
        out.push_back(callback_button("▶️", data + std::to_string(current_page.current)));
    return out;
}

} // namespace coursegate::telegram_bot
