// /admin: maps its buttons and questions to screens, and shows the first screen, "today".
#include "clients/staff_calls.hpp"
#include "handlers/staff/incidents.hpp"
#include "handlers/staff/screens.hpp"

#include <array>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using texts::say;

async::task<response> leave_question(tools& with, const turn& t, const callback_words& pressed)
{
    auto out = co_await show_today(with, t, pressed);
    end_question(out, t);
    co_return out;
}

// For the button below an incident's message. That message must stay, because it updates itself, so the
// answer is a new message.
async::task<response> show_trouble_anew(tools& with, const turn& t, const callback_words& pressed)
{
    auto out = co_await show_trouble(with, t, pressed);
    for (auto& one : out.replies)
        one.edits = 0;
    co_return out;
}

// Keyed by the word after "staff_".
constexpr std::array<std::pair<std::string_view, staff_screen>, 14> screens{{
    {"today", show_today},
    {"never", leave_question},
    {"trouble", show_trouble},
    {"incident", show_trouble_anew},
    {"again", ask_why_retry},
    {"back", ask_why_redrive},
    {"find", ask_for_student},
    {"student", show_student},
    {"lessons", show_lessons},
    {"lesson", show_trail},
    {"open", ask_why_open},
    {"close", ask_why_close},
    {"neutral", leave_neutral},
    {"order", show_request},
}};

// A button of a removed screen leads to the first screen.
staff_screen screen_named(const std::string& word)
{
    for (const auto& [name, screen] : screens)
        if (name == word)
            return screen;
    return show_today;
}

std::string times(const texts::voice& v, const access_times& today)
{
    if (today.videos == 0)
        return v.text(say("No time from a passed lesson to its video was measured yet."));
    return v.text(
        say("From a passed lesson to its video: half within {half}, 95 of 100 within {most} ({n} measured)."),
        {{"half", short_time(v, today.half)}, {"most", short_time(v, today.most)},
            {"n", v.number(today.videos)}});
}

std::string trouble(const texts::voice& v, const std::vector<failure_group>& failures)
{
    std::int64_t for_person = 0;
    std::int64_t by_itself = 0;
    for (const auto& f : failures)
        (f.for_person ? for_person : by_itself) += f.videos;
    if (for_person + by_itself == 0)
        return "✅ " + v.text(say("Nothing is broken."));
    std::string out;
    if (for_person > 0)
        out += "⚠️ " + v.plural(say("{n} video waits for a person."),
                               say("{n} videos wait for a person."), for_person);
    if (by_itself > 0)
        out += (out.empty() ? "⏳ " : "\n⏳ ") +
               v.plural(say("{n} video was refused and is tried again by itself."),
                   say("{n} videos were refused and are tried again by themselves."), by_itself);
    return out;
}

} // namespace

async::task<response> staff_menu(tools& with, const turn& t)
{
    if (auto no = not_for_staff(with, t))
        co_return response::in_place(t, std::move(*no));
    const callback_words pressed(t.update.what == happened::pressed ? t.update.data : back_to_admin);
    const auto screen = screen_named(pressed.word(1));
    co_return co_await screen(with, t, pressed);
}

async::task<response> answer_staff(tools& with, const turn& t)
{
    if (auto no = not_for_staff(with, t))
        co_return response(std::move(*no));
    if (t.question->step == "staff.reason")
        co_return co_await make_request(with, t);
    co_return co_await show_found_students(with, t);
}

async::task<response> show_today(tools& with, const turn& t, const callback_words&)
{
    staff_calls gateway(with.gateway, t.known->user_id);
    const auto today = co_await gateway.times_today(t.known->speaks.time_zone);
    const auto failures = co_await gateway.failures();
    const auto& v = t.voice;
    const auto rights = rights_in(t);
    auto read = [&](db::transaction& tx) { return faults::read_by_course(tx, faults::readers_with(rights)); };
    const auto broken = fault_lines(v, co_await with.db.read_once(read));

    message m;
    m.html = "<b>" + v.text(say("Today")) + "</b>\n";
    if (today)
        m.html += times(v, *today) + "\n\n";
    m.html += broken;
    if (failures && (broken.empty() || !failures->empty()))
        m.html += trouble(v, *failures);
    m.rows.push_back({press("👤 " + v.text(say("Find a student")), "staff_find"),
        press("⚠️ " + v.text(say("Trouble")), "staff_trouble")});
    if (rights.changes_any())
        m.rows.push_back({press("📣 " + v.text(say("Write to students")), "cast_new"),
            press("🗂 " + v.text(say("Last broadcasts")), "cast_list")});
    else
        m.rows.push_back({press("🗂 " + v.text(say("Last broadcasts")), "cast_list")});
    m.rows.push_back({press("🔄 " + v.text(say("Refresh")), std::string(back_to_admin))});
    if (!with.site.empty()) {
        m.rows.back().push_back(link_to(v.text(say("Admin area")), with.site + "/admin"));
    }
    co_return response::in_place(t, std::move(m));
}

} // namespace coursegate::telegram_bot
