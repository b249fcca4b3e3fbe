#include "handlers/routes.hpp"

#include "handlers/broadcasts/screens.hpp"
#include "handlers/channels/standing.hpp"
#include "handlers/members/site_routes.hpp"
#include "handlers/members/updates.hpp"
#include "handlers/staff/screens.hpp"
#include "handlers/students/screens.hpp"

#include "coursegate/input/cleaned.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using entry = std::pair<std::string_view, turn_handler>;

constexpr std::array<entry, 15> commands{{
    {"start", start},
    {"help", help},
    {"courses", show_courses},
    {"my", my_videos},
    {"why", why},
    {"next", next_lesson},
    {"check", check_now},
    {"lang", choose_language},
    {"notify", choose_notices},
    {"site", open_site},
    {"stop", stop},
    {"admin", staff_menu},
    {"link", offer_linking},
    {"menu", show_courses},
    {"cancel", help},
}};

// Keyed by the part of a button's data before the first _.
constexpr std::array<entry, 17> buttons{{
    {"courses", show_courses},
    {"back", show_modules},
    {"sec", show_module},
    {"lesson", show_lesson},
    {"my", my_videos},
    {"check", check_now},
    {"faq", show_faq_entry},
    {"ask", begin_question},
    {"reply", begin_answer},
    {"lang", choose_language},
    {"notify", choose_notices},
    {"site", open_site},
    {"stop", stop},
    {"link", offer_linking},
    {"staff", staff_menu},
    {"cast", steer_broadcast},
    {"help", help},
}};

// Keyed by the part of an open question's step before the first dot.
constexpr std::array<entry, 5> questions{{
    {"link", answer_linking},
    {"ask", send_question},
    {"reply", send_answer},
    {"staff", answer_staff},
    {"cast", answer_broadcast},
}};

// Eight digits, as people copy them: 1234 5678.
bool is_mailed_code(std::string_view text)
{
    const auto code = input::ungrouped(text);
    return code.size() == 8 && code.find_first_not_of("0123456789") == code.npos;
}

template <std::size_t N>
turn_handler find(const std::array<entry, N>& all, std::string_view name)
{
    for (const auto& [known, u] : all)
        if (known == name)
            return u;
    return nullptr;
}

template <std::size_t N, class Route>
turn_handler find(const std::array<entry, N>& own, const std::vector<Route>& added, std::string_view name)
{
    if (const auto handle = find(own, name))
        return handle;
    const auto found = std::ranges::find(added, name, &Route::name);
    return found == added.end() ? nullptr : found->handle;
}

// "/start@our_bot lesson_5": in a group a command may be meant for another bot.
turn_handler use_for_command(const tools& with, turn& t)
{
    std::string_view text = t.update.text;
    const auto end = std::min(text.find_first_of(" \n"), text.size());
    auto name = text.substr(1, end - 1);
    if (const auto at = name.find('@'); at != name.npos) {
        if (name.substr(at + 1) != t.bot.username)
            return nullptr;
        name = name.substr(0, at);
    }
    const auto first = text.find_first_not_of(" \n", end);
    t.argument = first == text.npos ? std::string() : std::string(text.substr(first));
    const auto found = find(commands, with.hooks.commands, name);
    return found != nullptr || t.update.is_group ? found : help;
}

} // namespace

turn_handler handler_for(const tools& with, turn& t)
{
    const auto& u = t.update;
    if (u.what == happened::pressed) {
        const auto found =
            find(buttons, with.hooks.buttons, std::string_view(u.data).substr(0, u.data.find('_')));
        return found != nullptr ? found : help; // a button of an old menu, or of a disabled module
    }
    if (u.what == happened::asked_to_join || u.what == happened::member_changed)
        return note_member;
    if (u.what == happened::blocked || u.what == happened::unblocked || u.what == happened::described)
        return u.is_group ? note_standing : nullptr;
    if (u.what != happened::message)
        return nullptr;
    if (u.phone) // in a group, a contact is meant for the other members
        return u.is_group ? nullptr : link_by_phone;
    if (u.text.empty())
        return u.is_group ? nullptr : only_text;
    if (u.text.starts_with('/'))
        return use_for_command(with, t);
    if (t.question && t.question->telegram_id == u.from.id)
        return find(questions, std::string_view(t.question->step).substr(0, t.question->step.find('.')));
    if (u.is_group)
        return nullptr;
    // Accept a mailed code without an open question: the person may have used other screens until the letter
    // came.
    return !t.known && is_mailed_code(u.text) ? answer_linking : help;
}

std::vector<site::inner_route> site_routes(const letter_context& d, const channel_context& channels)
{
    auto out = write_page(d);
    for (const auto& more :
        {history_pages(d), automatic_page(d), broadcasts_api(d), channel_routes(channels), member_routes(d)})
        out.insert(out.end(), more.begin(), more.end());
    return out;
}

} // namespace coursegate::telegram_bot
