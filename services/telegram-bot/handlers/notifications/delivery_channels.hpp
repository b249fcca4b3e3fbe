// Chooses the channel for a notification, and stores the notification.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "handlers/notifications/notification_text.hpp"
#include "handlers/notifications/quiet_hours.hpp"
#include "storage/notifications.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

std::optional<quiet_hours> quiet_hours_of(const subscriber& recipient);

// Where a notification goes: to the chat with one of our bots, or by email.
struct delivery_channel
{
    std::string bot; // the bot's name; empty for email

    static delivery_channel email() { return {}; }
    auto operator<=>(const delivery_channel&) const = default;
};

// Prefers a bot that can write to the recipient, and falls back to email.
class channel_selector
{
public:
    channel_selector(db::transaction& tx, const bot_context& ctx, const subscriber& recipient, bool has_mail);

    // Returns nullopt if no channel reaches the recipient. Without a course, any bot will do. After Telegram has
    // rejected the notification (`has_telegram_failed`), only email is left.
    std::optional<delivery_channel> channel_for(
        std::optional<std::int64_t> course_id, bool has_telegram_failed) const;

private:
    const std::vector<bot>& bots_;
    std::vector<std::string> reachable_bots_;
    bool can_email_;
};

// Stores the notification, and queues `by_telegram` if `notification.bot` is set, or else `by_mail`. Only Telegram gets
// the `extra_messages`. `keys` encrypt the messages' QR codes.
void enqueue_notification(db::transaction& tx, const subscriber& recipient, new_notification notification,
    message by_telegram, email_text by_mail, std::vector<message> extra_messages = {},
    const base::keyring* keys = nullptr);

} // namespace coursegate::telegram_bot
