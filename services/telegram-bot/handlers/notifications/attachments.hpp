// The QR codes and files of a requested notification. They stay encrypted in telegram.notification_requests, which loses them
// when the notification ends, and an email gets them only while it is being sent.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include "coursegate/events/notification_requested.hpp"
#include "coursegate/mail/mail.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// Empty if they are valid.
std::string attachments_error(const bot_context& ctx, const events::notification_requested& notification);

// Both leave out what was encrypted with a key that has left SECRET_KEY since.
void attach_to_email(
    const bot_context& ctx, const events::notification_requested& notification, mail::email_message& email);
// A purchase is one message, so `out` becomes the caption of its first code. Otherwise returns the images to send below.
std::vector<message> attach_to_message(const bot_context& ctx, const texts::localizer& tr,
    const events::notification_requested& notification, message& out);

} // namespace coursegate::telegram_bot
