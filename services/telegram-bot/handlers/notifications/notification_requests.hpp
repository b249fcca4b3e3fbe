// Notifications that other daemons request: notification_requested → telegram.notification_requests → telegram.notifications, as with
// unlocks.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "storage/notifications.hpp"

#include "coursegate/events/notification_requested.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::telegram_bot {

// Crash before the commit: the event is redelivered. Crash after it: the fact is stored, and storing it again
// changes nothing. An event that can't be rendered becomes a dead letter, whose reason begins with the
// invalid member.
struct on_notification_requested
{
    bot_context& ctx;

    async::task<events::verdict> operator()(
        const events::notification_requested& event, events::message_context& context) const;
};

// Creates all waiting notifications for this person, whose subscriber row the caller has locked. In quiet hours it
// creates only the urgent ones. True: some notifications wait for the end of the quiet hours. Everything happens in
// this transaction: a crash before the commit changes nothing, and after it the messages and emails are rows that any
// instance sends.
bool send_requested_notifications(
    db::transaction& tx, const bot_context& ctx, const subscriber& recipient, bool has_mail, bool is_quiet);

} // namespace coursegate::telegram_bot
