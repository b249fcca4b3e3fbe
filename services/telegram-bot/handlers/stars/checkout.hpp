// Answers a checkout of an invoice in Stars. Telegram waits only ten seconds for the answer, so checkouts
// don't queue behind turns or messages: they have separate connections to the database and to Telegram.
#pragma once

#include "clients/telegram_client.hpp"
#include "domain/update.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <string>

namespace coursegate::telegram_bot {

class checkout
{
public:
    checkout(db::pool& db, const texts::catalogue& texts, telegram_client& telegram)
        : db_(db), texts_(texts), telegram_(telegram)
    {}

    // Accepts the checkout if this person placed the order, the order is open, and the price matches.
    // Otherwise refuses, with a reason in the person's language. Crash before the answer: Telegram cancels
    // the payment, and nothing is paid.
    async::task<void> answer(std::string bot, update u);

private:
    async::task<std::string> find_objection(update u);

    db::pool& db_;
    const texts::catalogue& texts_;
    telegram_client& telegram_;
};

} // namespace coursegate::telegram_bot
