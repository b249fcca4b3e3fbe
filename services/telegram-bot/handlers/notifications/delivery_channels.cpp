#include "handlers/notifications/delivery_channels.hpp"

#include "storage/outgoing_messages.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::telegram_bot {

std::optional<quiet_hours> quiet_hours_of(const subscriber& recipient)
{
    if (!recipient.quiet_from || !recipient.quiet_to)
        return std::nullopt;
    return quiet_hours{*recipient.quiet_from, *recipient.quiet_to, recipient.locale.time_zone};
}

channel_selector::channel_selector(
    db::transaction& tx, const bot_context& ctx, const subscriber& recipient, bool has_mail)
    : bots_(ctx.bots), can_email_(has_mail && recipient.by_email)
{
    std::vector<std::string> names;
    for (const auto& b : ctx.bots)
        names.push_back(b.name);
    // Telegram does not let a bot start a chat, so only the bots to which the person has written can reach them.
    if (recipient.by_telegram && recipient.telegram_id != 0 && !names.empty())
        reachable_bots_ = bots_reaching_user(tx, names, recipient.telegram_id);
}

std::optional<delivery_channel> channel_selector::channel_for(
    std::optional<std::int64_t> course_id, bool has_telegram_failed) const
{
    if (!has_telegram_failed)
        for (const auto& app : bots_)
            if ((!course_id || app.serves_course(*course_id)) &&
                std::find(reachable_bots_.begin(), reachable_bots_.end(), app.name) != reachable_bots_.end())
                return delivery_channel{app.name};
    return can_email_ ? std::optional(delivery_channel::email()) : std::nullopt;
}

void enqueue_notification(db::transaction& tx, const subscriber& recipient, new_notification notification,
    message by_telegram, email_text by_mail, std::vector<message> extra_messages, const base::keyring* keys)
{
    notification.user_id = recipient.user_id;
    if (notification.is_email()) {
        notification.language = recipient.locale.language;
        notification.subject = std::move(by_mail.subject);
        notification.text = std::move(by_mail.text);
    }
    if (!save_notification(tx, notification) || notification.is_email())
        return;
    new_message outgoing;
    outgoing.bot = notification.bot;
    outgoing.chat_id = recipient.telegram_id; // a private chat's id is the person's id
    outgoing.priority =
        notification.has_broadcast_priority ? message_priority::broadcast : message_priority::notification;
    extra_messages.insert(extra_messages.begin(), std::move(by_telegram));
    for (std::size_t i = 0; i < extra_messages.size(); ++i) {
        // Only the first message has the notification's own key, so it determines the notification's outcome.
        outgoing.key = notification_message_key(notification.id) + (i == 0 ? "" : "/" + std::to_string(i));
        outgoing.content = std::move(extra_messages[i]);
        encrypt_message_secret(outgoing, keys);
        enqueue_messages(tx, {outgoing});
        if (notification.until)
            set_message_expiry(tx, outgoing, *notification.until);
        if (const auto quiet = notification.overrides_preferences ? std::nullopt : quiet_hours_of(recipient))
        {
            const auto next = next_quiet_time(*quiet, recipient.now);
            set_quiet_period(tx, outgoing, next.from, next.until);
        }
    }
}

} // namespace coursegate::telegram_bot
