#include "handlers/staff/screens.hpp"

#include <nlohmann/json.hpp>

#include <cmath>

namespace coursegate::telegram_bot {

using texts::say;

std::optional<message> check_staff_access(
    const bot_context& ctx, const update_context& update, site::right needed)
{
    message out;
    if (update.update.is_group)
        out.html = update.tr.text(say("This information is private. Please send me a direct message."));
    else if (update.account && update.account->is_locked) {
        out.html = "🔐 " + update.tr.text(say(
                               "Verify your identity on the site to enable these commands for 12 hours."));
        if (!ctx.site.empty())
            out.rows.push_back({url_button(
                update.tr.text(say("Verify on the site")), ctx.site + "/profile/second-factor/bot")});
    }
    else if (!update.account || !staff_permissions(update, site::right::member).is_staff())
        out.html = update.tr.text(
            say("This is for course staff only. If you are on the staff, ask an admin to assign your role "
                "on the site."));
    else if (!staff_permissions(update, needed).is_staff()) {
        out.html =
            update.tr.text(say("You do not have permission to do this. Ask the course author for access."));
        out.rows.push_back({callback_button(update.tr.text(say("Back")), std::string(back_to_admin))});
    }
    else
        return std::nullopt;
    return out;
}

site::staff_rights staff_permissions(const update_context& update, site::right needed)
{
    return update.account && !update.account->is_locked
               ? site::rights_of(
                     update.account->roles, update.account->authors_of, update.account->teams, needed)
               : site::staff_rights{};
}

response prompt_for_reason(const update_context& update, const std::string& what, const nlohmann::json& known)
{
    message reply;
    reply.html = what + "\n\n" +
                 update.tr.text(
                     say("Enter a short reason. It is saved in the audit log, where your team can see it."));
    reply.rows.push_back({callback_button(update.tr.text(say("Cancel")), "staff_never")});
    auto out = response::edit_or_send(update, std::move(reply));
    await_input(out, update, "staff.reason", known.dump());
    return out;
}

message gateway_error_message(const texts::localizer& tr, std::string_view refusal)
{
    message out;
    if (refusal == "forbidden")
        out.html = tr.text(say("You have view-only access to this."));
    else if (refusal.ends_with("not_found"))
        out.html = tr.text(say("This item no longer exists."));
    else if (refusal == "structure_unknown")
        out.html = tr.text(say("The lessons have not been synced from Stepik yet. Try again in a minute."));
    else
        out.html =
            tr.text(say("The request was rejected. Try it in the admin area, which shows the reason."));
    out.rows.push_back({callback_button(tr.text(say("Back")), std::string(back_to_admin))});
    return out;
}

std::string format_short_duration(const texts::localizer& tr, double seconds)
{
    const auto whole = [](double n) { return std::to_string(static_cast<std::int64_t>(std::llround(n))); };
    if (seconds < 90)
        return tr.text(say("{n} s"), {{"n", whole(seconds)}});
    if (seconds < 90 * 60)
        return tr.text(say("{n} min"), {{"n", whole(seconds / 60)}});
    return tr.text(say("{n} h"), {{"n", whole(seconds / 3600)}});
}

std::vector<button> pagination_row(
    const texts::localizer& localizer, const page& here, const std::string& data, std::string back)
{
    std::vector<button> out;
    if (here.current > 1)
        out.push_back(callback_button("◀️", data + std::to_string(here.current - 2)));
    out.push_back(callback_button(localizer.text(say("Back")), std::move(back)));
    if (here.current < here.total)
        out.push_back(callback_button("▶️", data + std::to_string(here.current)));
    return out;
}

} // namespace coursegate::telegram_bot
