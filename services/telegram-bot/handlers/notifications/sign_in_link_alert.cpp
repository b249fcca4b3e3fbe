#include "handlers/notifications/sign_in_link_alert.hpp"

#include "storage/notifications.hpp"
#include "storage/outgoing_messages.hpp"

#include "coursegate/texts/localizer.hpp"

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

void notify_sign_in_link(
    db::transaction& tx, const bot_context& ctx, const base::uuid& user_id, const std::string& message_id)
{
    const auto recipient = load_subscriber(tx, user_id);
    std::vector<std::string> names;
    for (const auto& b : ctx.bots)
        names.push_back(b.name);
    if (recipient.telegram_id == 0 || names.empty())
        return; // the gateway notifies them by email, if mail is set up
    const auto reachable_bots = bots_reaching_user(tx, names, recipient.telegram_id);
    if (reachable_bots.empty())
        return;
    const texts::localizer tr(ctx.texts, recipient.locale);
    new_message outgoing;
    outgoing.bot = reachable_bots.front();
    outgoing.chat_id = recipient.telegram_id;
    outgoing.key = "link_given/" + message_id;
    outgoing.priority = message_priority::notification;
    outgoing.content.html =
        "🔑 " +
        tr.text(
            msg("Your course team created a one-time sign-in link for your account, valid for 24 hours. If "
                "you requested it, no action is needed.")) +
        "\n\n" +
        tr.text(msg("If you did not, sign out of all devices in your profile and contact the course team."));
    if (!ctx.site.empty())
        outgoing.content.rows.push_back(
            {{tr.text(msg("Profile")), button::kind::link, ctx.site + "/profile"}});
    telegram_bot::enqueue_messages(tx, {outgoing});
}

} // namespace

async::task<events::verdict> on_sign_in_link_issued::operator()(
    const events::sign_in_link_issued& event, events::message_context& context) const
{
    const auto message_id = context.message_id();
    co_await ctx.db.transact(
        [&](db::transaction& tx) { notify_sign_in_link(tx, ctx, event.user_id, message_id); });
    co_return events::verdict::ack();
}

} // namespace coursegate::telegram_bot
