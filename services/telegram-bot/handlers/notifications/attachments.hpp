// The QR codes and files of a requested notification. They are stored encrypted in telegram.notification_requests until
// the notification has been sent or has failed. An email gets the decrypted files only while it is being sent.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include "coursegate/events/notification_requested.hpp"
#include "coursegate/mail/mail.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// Says what is wrong with the QR codes or files; empty if they are valid.
std::string attachments_error(const bot_context& ctx, const events::notification_requested& notification);

// This function and the next skip an attachment whose encryption key has since been removed from SECRET_KEY.
void attach_to_email(
    const bot_context& ctx, const events::notification_requested& notification, mail::email_message& email);
// Returns one message for each QR code, to be sent after `out`. A purchase must be a single message, so there `out`
// becomes the caption of the first QR code, and nothing is returned.
std::vector<message> attach_to_message(const bot_context& ctx, const texts::localizer& tr,
    const events::notification_requested& notification, message& out);

} // namespace coursegate::telegram_bot
