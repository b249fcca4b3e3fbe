// What billing needs from Telegram: invoices in Stars, refunds, cancellations, and news of each payment.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/update_context.hpp"

#include "coursegate/events/stars_cancellation_requested.hpp"
#include "coursegate/events/stars_invoice_requested.hpp"
#include "coursegate/events/stars_refund_requested.hpp"
#include "coursegate/events/subscriptions.hpp"

namespace coursegate::telegram_bot {

// After a crash before Telegram's response is stored, the invoice is created again. That is harmless, because no
// person has seen the first invoice.
struct on_stars_invoice_requested
{
    bot_context& ctx;
    telegram_client& telegram;

    async::task<events::verdict> operator()(
        const events::stars_invoice_requested& event, events::message_context& context) const;
};

// A retry after a crash is safe here too: Telegram rejects a second refund and says why.
struct on_stars_refund_requested
{
    bot_context& ctx;
    telegram_client& telegram;

    async::task<events::verdict> operator()(
        const events::stars_refund_requested& event, events::message_context& context) const;
};

// Cancelling twice is harmless, so a retry after a crash is safe.
struct on_stars_cancellation_requested
{
    bot_context& ctx;
    telegram_client& telegram;

    async::task<events::verdict> operator()(
        const events::stars_cancellation_requested& event, events::message_context& context) const;
};

// Reads Telegram's list of transactions, to find payments and refunds whose updates we missed.
async::task<void> reconcile_star_payments(bot_context& ctx, telegram_client& telegram);

} // namespace coursegate::telegram_bot
