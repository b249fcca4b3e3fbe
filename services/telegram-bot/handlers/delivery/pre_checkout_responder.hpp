// Answers a checkout of an invoice in Stars. Telegram waits only ten seconds for the response, so checkouts don't
// queue behind updates or messages: they have separate connections to the database and to Telegram.
#pragma once

#include "clients/telegram_client.hpp"
#include "handlers/conversation/update_context.hpp"

#include "coursegate/db/pool.hpp"

#include <string>

namespace coursegate::telegram_bot {

class checkout_handler
{
public:
    checkout_handler(db::pool& db, const bot_context& ctx, telegram_client& telegram)
        : db_(db), ctx_(ctx), telegram_(telegram)
    {}

    // Accepts the checkout only if integration_hooks::decide_checkout is set and has no objection. Otherwise rejects,
    // with a reason in the person's language. Crash before the response: Telegram cancels the payment, and nothing is
    // paid.
    async::task<void> answer_pre_checkout_query(std::string bot, update update);

private:
    async::task<std::string> find_rejection_reason(update update);

    db::pool& db_;
    const bot_context& ctx_;
    telegram_client& telegram_;
};

} // namespace coursegate::telegram_bot
