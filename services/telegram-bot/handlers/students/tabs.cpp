#include "handlers/students/tabs.hpp"

#include "domain/callback_data.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/site_links.hpp"
#include "handlers/students/screens.hpp"
#include "handlers/students/visible_courses.hpp"

#include "coursegate/courses/library_items.hpp"

#include <algorithm>
#include <span>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

// A message must stay within Telegram's limits whatever the person owns. The Mini App has the whole lists.
template <class Item>
std::span<const Item> first_items(const std::vector<Item>& items)
{
    return {items.data(), std::min<std::size_t>(items.size(), 3)};
}

std::string library_item_html(const courses::item_view& item)
{
    return escape_html((item.label.empty() ? "" : item.label + ": ") + truncate_text(item.title, 60) +
                       (item.when.empty() ? "" : " · " + item.when));
}

void add_item_button(message& out, const bot_context& ctx, const std::string& path, const std::string& label)
{
    if (!path.empty() && !ctx.site.empty())
        out.rows.push_back({site_page_button(ctx, path, truncate_text(label, 45))});
}

void add_library_section(message& out, const bot_context& ctx, const courses::library_section& section)
{
    if (section.id == courses::section_kind::more) { // links to whole pages
        for (std::size_t i = 0; i < section.items.size() && !ctx.site.empty(); ++i) {
            auto& row = i % 2 == 0 ? out.rows.emplace_back() : out.rows.back();
            row.push_back(site_page_button(ctx, section.items[i].path, section.items[i].title));
        }
        return;
    }
    out.html += "\n\n" + bold_title_html(section.title);
    for (const auto& item : first_items(section.items))
        out.html += "\n" + library_item_html(item);
    if (first_items(section.items).size() < section.items.size())
        out.html += "\n…";
    if (section.id == courses::section_kind::deadlines) { // their buttons come before the courses'
        message buttons;
        for (const auto& item : first_items(section.items))
            add_item_button(buttons, ctx, item.path, item.action + " · " + item.title);
        out.rows.insert(out.rows.begin(), buttons.rows.begin(), buttons.rows.end());
    }
    if (section.id == courses::section_kind::channels) // the others have their pages under "more"
        add_item_button(out, ctx, section.items.front().path, section.title);
}

void add_library_courses(message& out, const update_context& update, const visible_courses& visible)
{
    const auto bot_courses = visible.courses_of(update.bot);
    for (const auto* c : first_items(bot_courses))
        out.rows.push_back({callback_button(
            "📚 " + truncate_text(c->course.name(), 45), make_callback_data("back", {c->course.id, 1}))});
    out.rows.push_back({callback_button("🎬 " + update.tr.text(msg("My videos")), "my")});
}

} // namespace

void add_tabs(message& out, const bot_context& ctx, const update_context& update, std::string_view current)
{
    std::vector<button> buttons;
    for (const auto& tab : ctx.tabs) {
        const auto label = (tab.name == current ? "• " : "") + update.tr.text(tab.title);
        if (tab.name != "catalog")
            buttons.push_back(callback_button(label, std::string(tab.name)));
        else if (!ctx.site.empty())
            buttons.push_back(mini_app_button(ctx, tab.path, label, update.update.is_group));
    }
    out.rows.emplace_back(buttons.begin(), buttons.end() - 2); // a phone cuts the labels of a longer row
    out.rows.emplace_back(buttons.end() - 2, buttons.end());
}

message now_and_next_message(
    const bot_context& ctx, const update_context& update, const std::vector<courses::library_item>& items)
{
    message out;
    if (update.update.is_group)
        return out;
    const auto highlights = courses::now_and_next(update.tr, items);
    for (const auto& item : first_items(highlights)) {
        out.html += (item.is_urgent ? "🔴 " : "📌 ") + library_item_html(item) + "\n\n";
        add_item_button(out, ctx, item.path, item.action + " · " + item.title);
    }
    return out;
}

async::task<response> show_library(bot_context& ctx, const update_context& update)
{
    if (update.update.is_group)
        co_return private_chat_only_reply(update);
    if (!update.account)
        co_return co_await show_link_options(ctx, update);
    const auto visible = co_await find_visible_courses(ctx, update);
    auto items = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return courses::load_library_items(tx, update.account->user_id); });
    const auto sections = courses::library_sections(update.tr, items_served_by(update.bot, std::move(items)));
    message out{bold_title_html(update.tr.text(msg("Library")))};
    if (visible.is_own)
        add_library_courses(out, update, visible);
    for (const auto& section : sections)
        add_library_section(out, ctx, section);
    if (!visible.is_own && sections.empty())
        out.html += "\n" + translate_html(update.tr, msg("Your courses and purchases will appear here."));
    else if (!ctx.site.empty())
        out.rows.push_back({mini_app_button(ctx, "/library", update.tr.text(msg("Open full library")))});
    add_tabs(out, ctx, update, "library");
    co_return response::edit_or_send(update, std::move(out));
}

response page_link_response(const bot_context& ctx, const update_context& update, const std::string& path,
    std::string_view sentence, std::string_view label)
{
    message out{translate_html(update.tr, sentence)};
    if (!ctx.site.empty())
        out.rows.push_back({mini_app_button(ctx, path, update.tr.text(label), update.update.is_group)});
    add_tabs(out, ctx, update, "catalog");
    return response(std::move(out));
}

async::task<response> show_catalog(bot_context& ctx, const update_context& update)
{
    const auto tab = std::ranges::find(ctx.tabs, std::string_view("catalog"), &site::student_tab::name);
    if (tab == ctx.tabs.end() || ctx.site.empty())
        co_return co_await show_courses(ctx, update);
    co_return page_link_response(ctx, update, tab->path,
        msg("Everything that the school offers is in the catalog."), msg("Open catalog"));
}

async::task<response> show_profile(bot_context& ctx, const update_context& update)
{
    message out{bold_title_html(update.tr.text(msg("Profile")))};
    out.rows.push_back({callback_button("🌍 " + update.tr.text(msg("Language")), "lang")});
    if (update.account) {
        out.rows.back().push_back(
            callback_button("🔔 " + update.tr.text(msg("Notifications")), "notify_open"));
        out.rows.push_back({callback_button(update.tr.text(msg("Sign in to the site")), "site")});
    }
    else
        out.rows.push_back({callback_button(update.tr.text(msg("I already have an account")), "link")});
    add_tabs(out, ctx, update, "profile");
    co_return response::edit_or_send(update, std::move(out));
}

} // namespace coursegate::telegram_bot
