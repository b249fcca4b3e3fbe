#include "handlers/notifications/delivery_channels.hpp"

#include "storage/outgoing_messages.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::telegram_bot {

std::optional<quiet_hours> quiet_hours_of(const subscriber& who)
{
    if (!who.quiet_from || !who.quiet_to)
        return std::nullopt;
    return quiet_hours{*who.quiet_from, *who.quiet_to, who.locale.time_zone};
}

channel_selector::channel_selector(
    db::transaction& tx, const bot_context& ctx, const subscriber& who, bool has_mail)
    : bots_(ctx.bots), by_mail_(has_mail && who.by_email)
{
    std::vector<std::string> names;
    for (const auto& b : ctx.bots)
        names.push_back(b.name);
    // Telegram does not let a bot start a chat.
    if (who.by_telegram && who.telegram_id != 0 && !names.empty())
        reachable_bots_ = bots_reaching_user(tx, names, who.telegram_id);
}

std::optional<std::string> channel_selector::channel_for(
    std::optional<std::int64_t> course_id, bool has_telegram_failed) const
{
    if (!has_telegram_failed)
        for (const auto& b : bots_)
            if ((!course_id || b.serves_course(*course_id)) &&
                std::find(reachable_bots_.begin(), reachable_bots_.end(), b.name) != reachable_bots_.end())
                return b.name;
    return by_mail_ ? std::optional(std::string()) : std::nullopt;
}

void enqueue_notification(db::transaction& tx, const subscriber& who, new_notification n, message by_telegram,
    email_text by_mail, std::vector<message> below, const base::keyring* keys)
{
    n.user_id = who.user_id;
    if (n.bot.empty()) {
        n.language = who.locale.language;
        n.subject = std::move(by_mail.subject);
        n.text = std::move(by_mail.text);
    }
    if (!save_notification(tx, n) || n.bot.empty())
        return;
    new_message m;
    m.bot = n.bot;
    m.chat_id = who.telegram_id; // a private chat's id is the person's id
    m.priority = n.is_bulk ? message_priority::broadcast : message_priority::notification;
    below.insert(below.begin(), std::move(by_telegram));
    for (std::size_t i = 0; i < below.size(); ++i) {
        m.key = notification_message_key(n.id) +
                (i == 0 ? ""
                        : "/" + std::to_string(i)); // the first message determines the notification's outcome
        m.content = std::move(below[i]);
        encrypt_message_secret(m, keys);
        enqueue_messages(tx, {m});
        if (n.until)
            set_message_expiry(tx, m, *n.until);
        if (const auto quiet = n.is_urgent ? std::nullopt : quiet_hours_of(who)) {
            const auto next = next_quiet_time(*quiet, who.now);
            set_quiet_period(tx, m, next.from, next.until);
        }
    }
}

} // namespace coursegate::telegram_bot
