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

// Chooses a student's channel: a bot's name, an empty string for mail, or nullopt for none.
class channel_selector
{
public:
    channel_selector(db::transaction& tx, const bot_context& ctx, const subscriber& recipient, bool has_mail);

    // Without a course any bot will do. `has_telegram_failed`: Telegram has already rejected the notification.
    std::optional<std::string> channel_for(
        std::optional<std::int64_t> course_id, bool has_telegram_failed) const;

private:
    const std::vector<bot>& bots_;
    std::vector<std::string> reachable_bots_;
    bool by_mail_;
};

// Stores `notification` for this person as a message of the bot that `notification` names, or else as an email. Runs in the caller's
// transaction. `extra_messages` are further messages, which only Telegram gets; `keys` encrypt their QR codes.
void enqueue_notification(db::transaction& tx, const subscriber& recipient, new_notification notification,
    message by_telegram, email_text by_mail, std::vector<message> extra_messages = {},
    const base::keyring* keys = nullptr);

} // namespace coursegate::telegram_bot
