// Buys the gifts that rewards wants, at most once each. The steps of one gift, and what a crash after each does:
//
//   1. The request is stored ('waiting').  The event comes again, or process_pending_gifts() finds the row.
//   2. Transactions and price are read.    Nothing has changed; the step is repeated.
//   3. The intent is committed ('requested').  The call expires and is unknown. It is never made.
//   4. sendGift is called, once.           Likewise unknown: Telegram may have been paid.
//   5. The outcome is stored.              The outbox notifies rewards.
//
// Only the list of transactions settles an unknown call. Step 2 reads that list to its end, so a transaction that is
// found later is newer than the intent, whatever Telegram's clock says.
//
// sendGift has no idempotency key and returns no ID, so no gift is sent while the list cannot be read. Telegram does
// not promise when a payment appears, so for a day a late one still changes `not_completed` to `done`. An unmatched
// transaction is kept for 30 days and fulfills the next request for that gift and recipient, so restoring a backup pays
// nothing twice. Gifts are not in billing's ledger, whose entries all belong to orders.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/update_context.hpp"

#include "coursegate/events/gift_requested.hpp"
#include "coursegate/events/subscriptions.hpp"

#include <cstdint>

namespace coursegate::telegram_bot {

struct gift_context
{
    bot_context& bot_ctx;
    telegram_client& telegram;
    std::int64_t max_stars_per_day = 0; // a bot's daily ceiling, whatever rewards wants
};

// Stores the request, and sends the bot's oldest waiting gift.
struct on_gift_requested
{
    gift_context ctx;

    async::task<events::verdict> operator()(
        const events::gift_requested& event, events::message_context& context) const;
};

// Expires calls, settles unknown ones, and sends what waits. Call it every few seconds.
async::task<void> process_pending_gifts(const gift_context& ctx);

// Looks for the transactions of calls that were settled without one in the last day.
async::task<void> reconcile_late_gifts(const gift_context& ctx);

} // namespace coursegate::telegram_bot
