// The shop in the chat.
#pragma once

#include "handlers/conversation/turn.hpp"

#include <vector>

namespace coursegate::telegram_bot {

// buying.cpp: an invoice in Stars
async::task<response> buy(tools& with, const turn& t); // button "buy_<product>_<stars>"
// Adds the button "Buy for 250 ⭐" to the card of a lesson that a purchase opens.
async::task<void> offer_for_stars(tools& with, const turn& t, const lesson_card& c, message& card);
std::vector<offered_product> list_star_products(db::transaction& tx, const turn& t);

// pay_support.cpp: the person's orders and their sellers
async::task<response> pay_support(tools& with, const turn& t);

} // namespace coursegate::telegram_bot
