// The buyer's side of automatic renewal: its terms at checkout, a subscription's page, and cancellation.
#pragma once

#include "handlers/context.hpp"
#include "storage/subscriptions.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::billing {

// "1 500 ₽ a month". A price in Stars is for Telegram's 30 days, whatever the term.
std::string format_recurring_price(const site::page_translator& tr, const money& amount, billing::term term);

// What the buyer agrees to by ticking the checkbox. The order keeps it.
std::string renewal_consent_text(const site::page_translator& tr);

// `title`, `price`, `path`, and `status`: a sentence with the next payment, or with what ended the subscription.
nlohmann::json subscription_json(const site::page_translator& tr, const subscription& subscription);

std::vector<site::inner_route> subscription_routes(const context& ctx);

} // namespace coursegate::billing
