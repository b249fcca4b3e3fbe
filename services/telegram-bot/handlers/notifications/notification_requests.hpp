// Notifications that other daemons request. The event notification_requested is stored in
// telegram.notification_requests, and becomes a row of telegram.notifications when its recipient is due.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "storage/notifications.hpp"

#include "coursegate/events/notification_requested.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::telegram_bot {

// Crash before the commit: the event is redelivered. Crash after it: the request is stored, and storing it again
// changes nothing. An event that can't be rendered becomes a dead letter, whose reason begins with the
// invalid member.
struct on_notification_requested
{
    bot_context& ctx;

    async::task<events::verdict> operator()(
        const events::notification_requested& event, events::message_context& context) const;
};

// Creates the requested notifications that wait for this person, whose subscriber row the caller has locked. In quiet
// hours it creates only the urgent ones, and returns true if others are left. A crash before the commit changes
// nothing; after it, any instance sends the queued messages and emails.
bool send_requested_notifications(
    db::transaction& tx, const bot_context& ctx, const subscriber& recipient, bool has_mail, bool is_quiet);

} // namespace coursegate::telegram_bot
