#include "handlers/students/account_linked.hpp"

#include "handlers/conversation/formatting.hpp"
#include "handlers/notifications/channel_membership.hpp"
#include "handlers/students/next_step.hpp"
#include "storage/notifications.hpp"
#include "storage/outgoing_messages.hpp"
#include "storage/sign_in_alerts.hpp"

namespace coursegate::telegram_bot {

std::string account_linked_text(const texts::localizer& tr, const std::string& first_name)
{
    if (first_name.empty())
        return tr.text(texts::msg("Your account is linked. I will notify you when a video unlocks."));
    return tr.text(texts::msg("Your account is linked, {name}. I will notify you when a video unlocks."),
        {{"name", escape_html(first_name)}});
}

void greet_linked_user(db::transaction& tx, const bot_context& ctx, const base::uuid& user_id)
{
    const auto link = find_recent_account_link(tx, user_id);
    if (!link)
        return;
    std::vector<std::string> names;
    for (const auto& b : ctx.bots)
        names.push_back(b.name);
    const auto reachable_bots = bots_reaching_user(tx, names, link->telegram_id);
    if (reachable_bots.empty())
        return;
    const texts::localizer tr(ctx.texts, load_subscriber(tx, user_id).locale);
    new_message outgoing;
    outgoing.bot = *std::ranges::find_first_of(names, reachable_bots);
    outgoing.chat_id = link->telegram_id;
    outgoing.key = "linked/" + std::to_string(link->telegram_id) + "/" + base::to_iso8601(link->linked_at);
    outgoing.content.html = account_linked_text(tr, link->first_name);
    add_first_step(
        tx, ctx, *std::ranges::find(ctx.bots, outgoing.bot, &bot::name), tr, user_id, outgoing.content);
    outgoing.content.rows.push_back({callback_button(tr.text(texts::msg("Home")), "courses")});
    add_join_buttons(tx, tr, user_id, std::nullopt, outgoing.content);
    telegram_bot::enqueue_messages(tx, {outgoing});
}

} // namespace coursegate::telegram_bot
