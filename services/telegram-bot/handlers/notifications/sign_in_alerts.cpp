#include "handlers/notifications/sign_in_alerts.hpp"

#include "handlers/conversation/formatting.hpp"
#include "storage/notifications.hpp"
#include "storage/outgoing_messages.hpp"
#include "storage/sign_in_alerts.hpp"

#include "coursegate/texts/localizer.hpp"

namespace coursegate::telegram_bot {
namespace {

using texts::say;

void queue_sign_in_alerts(db::transaction& tx, const bot_context& ctx)
{
    std::vector<std::string> names;
    for (const auto& b : ctx.bots)
        names.push_back(b.name);
    for (const auto& n : list_pending_sign_in_alerts(tx, names)) {
        const auto reach = bots_reaching_user(tx, names, n.telegram_id);
        if (reach.empty())
            continue;
        const texts::localizer tr(ctx.texts, {n.language, "UTC"});
        new_message m;
        m.bot = reach.front();
        m.chat_id = n.telegram_id;
        m.key = n.key;
        m.priority = message_priority::notification;
        m.content.html = "🔑 " + tr.text(say("The sign-in methods for your account have changed:")) + "\n";
        for (const auto& change : n.changes) {
            const texts::values values(change.values.begin(), change.values.end());
            m.content.html += "\n• " + escape_truncated(tr.text(change.text, values));
        }
        m.content.html +=
            "\n\n" +
            tr.text(
                say("If this was you, no action is needed. If not, open your profile and remove any sign-in "
                    "methods you do not recognize."));
        if (!ctx.site.empty())
            m.content.rows.push_back({{tr.text(say("Profile")), button::kind::link, ctx.site + "/profile"}});
        telegram_bot::enqueue_messages(tx, {m});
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
