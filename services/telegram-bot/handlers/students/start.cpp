// /start and /help: the greeting, the first menu, and the list of commands.
#include "clients/account_linking_api.hpp"
#include "domain/callback_data.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/site_links.hpp"
#include "handlers/students/account_linking.hpp"
#include "handlers/students/command_list.hpp"
#include "handlers/students/menu.hpp"
#include "handlers/students/screens.hpp"
#include "handlers/students/storefront.hpp"
#include "handlers/students/tabs.hpp"

#include "coursegate/slices/enabled_modules.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

std::string greeting(const update_context& update)
{
    return "👋 " +
           translate_html(update.tr, msg("Hello, {name}!"),
               {{"name", truncate_text(update.update.from.first_name, 64)}}) +
           "\n\n";
}

std::string help_introduction(const update_context& update)
{
    if (slices::enabled_modules().empty()) // there is no Library
        return translate_html(update.tr, msg("Home shows what is next for you."));
    std::string sections;
    for (const auto& page : site::student_pages(slices::audience::students))
        sections += (sections.empty() ? "" : ", ") + update.tr.text(page.title);
    return translate_html(update.tr,
        msg("Home shows what is next for you. Library has your courses and more: {sections}."),
        {{"sections", sections}});
}

button browse_button(const bot_context& ctx, const update_context& update)
{
    const auto tab = std::ranges::find(ctx.tabs, std::string_view("catalog"), &site::student_tab::name);
    if (tab == ctx.tabs.end() || ctx.site.empty())
        return callback_button(update.tr.text(msg("Just browse courses")), "courses");
    return mini_app_button(ctx, tab->path, update.tr.text(tab->title), update.update.is_group);
}

// Keeps the first buttons, which begin with the next step. Home has the others.
void shorten_menu(message& menu, const update_context& update, std::size_t max_buttons)
{
    const auto tabs = std::ranges::find_if(menu.rows, [](const auto& row) { return row.size() > 1; });
    menu.rows.resize(std::min(static_cast<std::size_t>(tabs - menu.rows.begin()), max_buttons));
    menu.rows.push_back({callback_button("☰ " + update.tr.text(msg("Menu")), "home")});
}

// Shows the free lessons and the products. If the school offers none, the visitor is probably one of its students, so
// the bot explains itself and offers to link the account.
async::task<response> welcome_new_user(bot_context& ctx, const update_context& update)
{
    link_options options;
    if (!update.update.is_group)
        options = co_await fetch_link_options(
            ctx.gateway, update.update.from, update.bot.username, 0, update.idempotency_key());
    if (options.has_return_link)
        co_return link_options_reply(update, options);
    const auto visible = co_await find_visible_courses(ctx, update);
    auto offers = co_await offers_message(ctx, update, visible);
    if (!offers.rows.empty()) {
        offers.html = greeting(update) + offers.html;
        if (std::ranges::count(ctx.tabs, std::string_view("catalog"), &site::student_tab::name) > 0)
            offers.html +=
                "\n\n" + translate_html(update.tr,
                             msg("Already a student or customer? Sign in first so you do not pay twice."));
        if (offers.rows.size() > 2) // the text still names the others
            offers.rows.resize(1);
        if (offers.rows.size() == 1)
            offers.rows.push_back({browse_button(ctx, update)});
        if (!options.stepik_page.empty())
            offers.rows.insert(offers.rows.begin(),
                std::vector{url_button(update.tr.text(msg("Sign in with Stepik")), options.stepik_page)});
        offers.rows.push_back({callback_button(update.tr.text(msg("I already have an account")), "link")});
        co_return response(std::move(offers));
    }
    auto out = update.update.is_group ? private_chat_only_reply(update) : link_options_reply(update, options);
    auto& first = out.replies.front().content;
    first.html =
        greeting(update) +
        translate_html(update.tr,
            msg("Pass a lesson on Stepik and its video unlocks automatically. Track your progress here and "
                "get notified when a video unlocks.")) +
        "\n\n" + (offers.html.empty() ? "" : offers.html + "\n\n") + first.html;
    if (!first.rows.empty() && first.rows.back().front().value == "courses")
        first.rows.back() = {browse_button(ctx, update)};
    co_return out;
}

} // namespace

async::task<response> handle_start(bot_context& ctx, const update_context& update)
{
    ctx.localize_menu_button(update, update.tr.language());
    const std::string_view payload = update.argument;
    if (payload.starts_with("link_"))
        co_return co_await link_by_token(ctx, update);
    if (payload == "link")
        co_return co_await show_link_options(ctx, update);
    if (payload == "site")
        co_return co_await send_sign_in_link(ctx, update);
    // "lesson_<id>", or with its course before it.
    const callback_args args(payload);
    if (const auto id = args.number_at(args.string_at(2).empty() ? 1 : 2);
        args.string_at(0) == "lesson" && id != 0)
        co_return co_await show_lesson_by_id(ctx, update, id);
    if (!update.account)
        co_return co_await welcome_new_user(ctx, update);
    const auto visible = co_await find_visible_courses(ctx, update);
    auto menu = main_menu(ctx, update, visible, greeting(update));
    // Without a course, the rest of the menu is the outline of courses that the person does not have.
    shorten_menu(menu, update, visible.is_own ? 3 : 1);
    const auto connect = connect_stepik_button(update);
    if (visible.must_connect && !ctx.site.empty() &&
        std::ranges::none_of(menu.rows, [&](const auto& row) { return row.front().value == connect.value; }))
        menu.rows.insert(menu.rows.end() - 1, std::vector{connect});
    if (visible.home_items.empty()) {
        auto offers = co_await offers_message(ctx, update, visible);
        offers.rows.resize(std::min<std::size_t>(offers.rows.size(), 2));
        menu.rows.insert(menu.rows.end() - 1, offers.rows.begin(), offers.rows.end());
    }
    co_return response(std::move(menu));
}

async::task<response> show_help(bot_context& ctx, const update_context& update)
{
    // Answer any text from an unlinked person with the offer to link.
    if (!update.account && update.update.kind == update_kind::message && !update.update.text.starts_with('/'))
        co_return co_await show_link_options(ctx, update);
    message out;
    // The button is from an old menu, or forged.
    if (update.update.kind == update_kind::button_pressed && update.update.data != "help")
        out.html =
            translate_html(update.tr, msg("This button is from an old menu and no longer works.")) + "\n\n";
    out.html += help_introduction(update) + "\n";
    for (const auto& c : student_commands(ctx.hooks))
        out.html += "\n/" + std::string(c.name) + " · " + translate_html(update.tr, c.description);
    if (update.account && update.account->is_staff())
        out.html += "\n\n/admin · " + translate_html(update.tr, msg("For authors and staff")) +
                    "\n/stats · " + translate_html(update.tr, msg("Analytics")) + "\n/broadcast · " +
                    translate_html(update.tr, msg("Message students"));
    co_await add_help_buttons(ctx, update, out);
    add_tabs(out, ctx, update, "help");
    co_return response::edit_or_send(update, std::move(out));
}

// An active prompt stays active.
async::task<response> handle_non_text_message(bot_context& ctx, const update_context& update)
{
    const bool has_prompt = update.prompt && update.prompt->telegram_id == update.update.from.id;
    const auto text = translate_html(update.tr, msg("I can only read text. Please send a text message."));
    auto out = response::edit_or_send(update, message{text});
    if (!has_prompt) {
        out = co_await show_help(ctx, update);
        out.replies.front().content.html = text + "\n\n" + out.replies.front().content.html;
    }
    auto& first = out.replies.front();
    if (!update.update.album.empty())
        first.key = "album/" + update.update.album; // ten photos get one answer
    co_return out;
}

} // namespace coursegate::telegram_bot
