// Stripe's objects as we write and read them. Requests are forms, responses are JSON, amounts are whole numbers of
// cents, and times are seconds since 1970.
#pragma once

#include "clients/payment_provider.hpp"

#include <chrono>
#include <string>

namespace coursegate::billing::stripe_objects {

// Counted from the first call, because a retry must have the same body. Stripe allows 30 minutes to 24 hours.
inline constexpr std::chrono::hours checkout_session_ttl{1};

std::string format_unix_time(base::time_point time);

std::string checkout_session_body(const payment_request& request);
std::string stripe_refund_body(const refund_request& request);

// Reads a session whose payment_intent is an id, or is expanded down to the balance transaction.
payment_response parse_checkout_session(const nlohmann::json& session);
refund_response parse_stripe_refund(const nlohmann::json& refund);

// Adds a paid session, a completed refund or a dispute to the page. Ignores any other object.
void add_to_transaction_page(transaction_page& page, const nlohmann::json& object);

struct saved_card
{
    std::string customer, payment_method; // "cus_…", "pm_…"
};
saved_card parse_saved_card(const std::string& token);
// The PaymentIntent that charges `request.saved_method` while the buyer is away, and what Stripe says about it.
std::string renewal_intent_body(const payment_request& request);
payment_response parse_renewal_intent(const nlohmann::json& intent);

} // namespace coursegate::billing::stripe_objects
