// Sends notifications by Telegram or by email: about unlocked videos, completed courses, expiring access and sign-in
// links, and those that other daemons request. A repeated event creates no second notification, but a message whose
// delivery is unknown may be sent again.
//
// An unlocked video takes this path, on which each arrow is one transaction:
// grant_issued → telegram.unlocked_lessons (here) → telegram.notifications (unlocked_lessons.hpp) → the send queue, or
// an email (email_hooks.hpp) → notification_sent.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/events/subscriptions.hpp"
#include "coursegate/mail/mail.hpp"

#include <memory>
#include <optional>

namespace coursegate::telegram_bot {

// Subscribes to the events that cause notifications. Crash before the commit: the event is redelivered. Crash after it:
// the handlers are idempotent, so they need no inbox row.
void subscribe_notifications(events::subscriptions& subs, bot_context& ctx);

// Creates notifications, collects their outcomes, and sends the emails. Safe on any number of instances: each row has
// one owner at a time. Without `mail` notifications go by Telegram only; without bots, by email only.
//
// Lives on `ex`; `ctx` must outlive it. stop() waits for an email that is being sent, at most for the mail server's
// deadline.
class notification_sender final : public async::component
{
public:
    notification_sender(async::executor ex, bot_context& ctx, std::optional<mail::settings> mail);
    ~notification_sender() override;

    std::string_view name() const override { return "notifications"; }
    async::task<void> start() override;
    async::task<void> stop() override;
    async::health check() const override; // unhealthy if one of its loops has stalled for a minute

private:
    struct impl;
    std::unique_ptr<impl> impl_;
};

} // namespace coursegate::telegram_bot
