// The shop in the chat.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include <vector>

namespace coursegate::telegram_bot {

// purchase.cpp: an invoice in Stars
// Button "buy_<product>_<stars>_<terms version>[_renews]".
async::task<response> handle_buy_button(bot_context& ctx, const update_context& update);
// Adds the button "Buy for 250 ⭐" to the card of a lesson that a purchase unlocks.
async::task<void> add_buy_with_stars_button(
    bot_context& ctx, const update_context& update, const lesson_card& lesson, message& card);
std::vector<offered_product> list_star_products(db::transaction& tx, const update_context& update);

// subscriptions.cpp: /subscriptions, and the buttons "renewal[_<subscription>[_yes]]"
async::task<response> show_subscriptions(bot_context& ctx, const update_context& update);
// Adds "Cancel subscription" to the reminder of a renewal.
void add_cancel_subscription_button(
    const texts::localizer& tr, std::string_view deduplication_key, message& message);

// payment_support.cpp: the person's orders and their sellers
async::task<response> show_payment_support(bot_context& ctx, const update_context& update);

} // namespace coursegate::telegram_bot
