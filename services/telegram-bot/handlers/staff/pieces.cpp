#include "handlers/staff/screens.hpp"

#include <nlohmann/json.hpp>

#include <cmath>

namespace coursegate::telegram_bot {

using texts::say;

std::optional<message> not_for_staff(const tools& with, const turn& t, site::right needed)
{
    message out;
    if (t.update.is_group)
        out.html = t.voice.text(say("This is not for everybody's eyes. Write to me directly, please."));
    else if (t.known && t.known->is_locked) {
        out.html =
            "🔐 " + t.voice.text(
                       say("Confirm on the site that it is you, and these commands work for twelve hours."));
        if (!with.site.empty())
            out.rows.push_back({link_to(
                t.voice.text(say("Confirm on the site")), with.site + "/profile/second-factor/bot")});
    }
    else if (!t.known || !rights_in(t, site::right::member).is_staff())
        out.html =
            t.voice.text(say("This is for people who run a course. If you are one of them, an admin can "
                             "give you the role on the site."));
    else if (!rights_in(t, needed).is_staff()) {
        out.html =
            t.voice.text(say("Your rights in the team do not cover this. The course's author gives them."));
        out.rows.push_back({press(t.voice.text(say("Back")), std::string(back_to_admin))});
    }
    else
        return std::nullopt;
    return out;
}

site::staff_rights rights_in(const turn& t, site::right needed)
{
    return t.known && !t.known->is_locked
               ? site::rights_of(t.known->roles, t.known->authors_of, t.known->teams, needed)
               : site::staff_rights{};
}

response ask_reason(const turn& t, const std::string& what, const nlohmann::json& known)
{
    message m;
    m.html = what + "\n\n" +
             t.voice.text(
                 say("Why? One line is enough: it goes into the audit log, where your colleagues see it."));
    m.rows.push_back({press(t.voice.text(say("Never mind")), "staff_never")});
    auto out = response::in_place(t, std::move(m));
    ask_next(out, t, "staff.reason", known.dump());
    return out;
}

message refused(const texts::voice& say_it, std::string_view refusal)
{
    message out;
    if (refusal == "forbidden")
        out.html = say_it.text(say("You may look at this, not change it."));
    else if (refusal.ends_with("not_found"))
        out.html = say_it.text(say("This is not there any more."));
    else if (refusal == "structure_unknown")
        out.html = say_it.text(
            say("The course's lessons have not been read from Stepik yet. Try again in a minute."));
    else
        out.html = say_it.text(say("That was refused: {why}"), {{"why", shown(refusal)}});
    out.rows.push_back({press(say_it.text(say("Back")), std::string(back_to_admin))});
    return out;
}

std::string short_time(const texts::voice& say_it, double seconds)
{
    const auto whole = [](double n) { return std::to_string(static_cast<std::int64_t>(std::llround(n))); };
    if (seconds < 90)
        return say_it.text(say("{n} s"), {{"n", whole(seconds)}});
    if (seconds < 90 * 60)
        return say_it.text(say("{n} min"), {{"n", whole(seconds / 60)}});
    return say_it.text(say("{n} h"), {{"n", whole(seconds / 3600)}});
}

std::vector<button> page_row(
    const texts::voice& v, const page& here, const std::string& data, std::string back)
{
    std::vector<button> out;
    if (here.here > 1)
        out.push_back(press("◀️", data + std::to_string(here.here - 2)));
    out.push_back(press(v.text(say("Back")), std::move(back)));
    if (here.here < here.all)
        out.push_back(press("▶️", data + std::to_string(here.here)));
    return out;
}

} // namespace coursegate::telegram_bot
