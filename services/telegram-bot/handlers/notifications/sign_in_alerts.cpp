#include "handlers/notifications/sign_in_alerts.hpp"

#include "handlers/conversation/formatting.hpp"
#include "storage/notifications.hpp"
#include "storage/outgoing_messages.hpp"
#include "storage/sign_in_alerts.hpp"

#include "coursegate/texts/localizer.hpp"

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

void queue_sign_in_alerts(db::transaction& tx, const bot_context& ctx)
{
    std::vector<std::string> names;
    for (const auto& b : ctx.bots)
        names.push_back(b.name);
    for (const auto& alert : list_pending_sign_in_alerts(tx, names)) {
        const auto reachable_bots = bots_reaching_user(tx, names, alert.telegram_id);
        if (reachable_bots.empty())
            continue;
        const texts::localizer tr(ctx.texts, {alert.language, "UTC"});
        new_message outgoing;
        outgoing.bot = reachable_bots.front();
        outgoing.chat_id = alert.telegram_id;
        outgoing.key = alert.key;
        outgoing.priority = message_priority::notification;
        outgoing.content.html =
            "🔑 " + tr.text(msg("The sign-in methods for your account have changed:")) + "\n";
        for (const auto& change : alert.changes) {
            const texts::values values(change.values.begin(), change.values.end());
            outgoing.content.html += "\n• " + escape_truncated(tr.text(change.text, values));
        }
        outgoing.content.html +=
            "\n\n" +
            tr.text(
                msg("If this was you, no action is needed. If not, open your profile and remove any sign-in "
                    "methods you do not recognize."));
        if (!ctx.site.empty())
            outgoing.content.rows.push_back(
                {{tr.text(msg("Profile")), button::kind::link, ctx.site + "/profile"}});
        telegram_bot::enqueue_messages(tx, {outgoing});
    }
}

} // namespace

async::task<void> notify_sign_in_changes(bot_context& ctx)
{
    if (ctx.bots.empty())
        co_return;
    co_await ctx.db.transact([&](db::transaction& tx) { queue_sign_in_alerts(tx, ctx); });
}

} // namespace coursegate::telegram_bot
