// Staff made a sign-in link for an account. Its owner is notified at once, regardless of their notification settings.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include "coursegate/events/sign_in_link_issued.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::telegram_bot {

// Crash before the commit: the event is redelivered. Crash after it: the send queue deduplicates the message by its
// key.
struct on_sign_in_link_issued
{
    bot_context& ctx;

    async::task<events::verdict> operator()(
        const events::sign_in_link_issued& event, events::message_context& context) const;
};

} // namespace coursegate::telegram_bot
