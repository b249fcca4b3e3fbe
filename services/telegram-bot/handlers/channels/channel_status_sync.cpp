#include "handlers/channels/channel_status_sync.hpp"

#include "clients/update_json.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/site_links.hpp"
#include "storage/notifications.hpp"
#include "storage/outgoing_messages.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

std::string_view channel_change_text(channel_change_kind change)
{
    switch (change) {
    case channel_change_kind::connected:
        return texts::msg("“{channel}” is connected to the course “{course}”.");
    case channel_change_kind::choose:
        return texts::msg("I am now an administrator of “{channel}”. Select its course on the site.");
    case channel_change_kind::back:
        return texts::msg("I am an administrator of “{channel}” again.");
    case channel_change_kind::other_bot:
        break;
    }
    return texts::msg(
        "“{channel}” is already managed by another bot from this school. To switch bots, remove "
        "both, then add me again.");
}

message channel_status_message(const bot_context& ctx, const texts::localizer& localizer,
    const update& update, const channel_change& change)
{
    const texts::values names{{"channel", truncate_text(update.chat.title, max_title_length)},
        {"course", truncate_text(change.course_title, max_title_length)}};
    message out{translate_html(localizer, channel_change_text(change.kind), names)};
    if (change.kind == channel_change_kind::other_bot)
        return out;
    if (!update.member.can_post ||
        (update.chat.username.empty() && !(update.member.can_invite && update.member.can_restrict)))
        out.html +=
            "\n\n" +
            translate_html(localizer,
                texts::msg(
                    "I am missing some permissions there. See the channel page for the ones to enable."));
    if (!ctx.site.empty())
        out.rows.push_back({site_page_button(ctx, "/admin/channels/" + base::to_string(change.channel_id),
            localizer.text(texts::msg("Set up channel")))});
    return out;
}

void save_bot_status(db::transaction& tx, const bot_context& ctx, const bot& app, const update& update)
{
    std::vector<std::string> names;
    for (const auto& configured_bot : ctx.bots)
        names.push_back(configured_bot.name);
    const auto change = record_bot_membership(tx, app, names, update);
    if (!change)
        return;
    const auto reachable_bots = bots_reaching_user(tx, names, update.from.id);
    new_message outgoing;
    outgoing.bot = reachable_bots.empty() || std::ranges::count(reachable_bots, app.name) > 0
                       ? app.name
                       : reachable_bots.front();
    outgoing.chat_id = update.from.id;
    outgoing.key = "channel/" + app.name + "/" + std::to_string(update.id);
    outgoing.content = channel_status_message(
        ctx, texts::localizer(ctx.texts, load_subscriber(tx, change->user_id).locale), update, *change);
    telegram_bot::enqueue_messages(tx, {outgoing});
}

} // namespace

async::task<response> handle_bot_status_update(bot_context& ctx, const update_context& update)
{
    response out;
    out.writes.emplace_back([&ctx, &b = update.bot, u = update.update](db::transaction& tx) {
        if (u.kind == update_kind::chat_updated)
            update_channel_info(tx, u.chat_id, u.chat);
        else
            save_bot_status(tx, ctx, b, u);
    });
    co_return out;
}

async::task<bool> refresh_channel_status(
    const bot_context& ctx, telegram_client& telegram, channel_check check)
{
    const bool has_bot = std::ranges::count(ctx.bots, check.bot, &bot::name) > 0;
    if (!has_bot) // another instance may have its token
        co_return false;
    nlohmann::json parameters{{"chat_id", check.chat_id}};
    const auto chat = co_await telegram.call(check.bot, "getChat", parameters.dump());
    parameters["user_id"] = telegram.bot_id(check.bot);
    const auto member = co_await telegram.call(check.bot, "getChatMember", parameters.dump());
    if (!chat || !member)
        co_return false;
    const bool is_bot_removed = chat->status == 403 || chat->description.ends_with("chat not found");
    if (!is_bot_removed && !(chat->ok && member->ok))
        co_return false;
    const auto chat_status = is_bot_removed ? update{} : parse_chat_status(chat->body, member->body);
    co_await ctx.db.transact([&](db::transaction& tx) {
        finish_channel_check(tx, check, chat_status.member);
        if (!is_bot_removed)
            update_channel_info(tx, check.chat_id, chat_status.chat);
    });
    co_return true;
}

async::task<void> refresh_due_channels(const bot_context& ctx, telegram_client& telegram)
{
    const auto due =
        co_await ctx.db.transact([](db::transaction& tx) { return claim_channel_checks(tx, std::nullopt); });
    for (const auto& c : due)
        co_await refresh_channel_status(ctx, telegram, c);
}

} // namespace coursegate::telegram_bot
