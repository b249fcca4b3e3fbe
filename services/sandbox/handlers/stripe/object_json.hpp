// Stripe's objects, as its API and its webhooks write them.
#pragma once

#include "domain/stripe/checkout.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::sandbox {

std::int64_t unix_seconds(base::time_point time);

// `expand` is a prefix of "payment_intent.latest_charge.balance_transaction"; empty: payment_intent is an id.
nlohmann::ordered_json json_of(const stripe::session& session, std::string_view expand = {});
// `expand` may name "latest_charge" or "latest_charge.balance_transaction".
nlohmann::ordered_json payment_intent_json(const stripe::session& session, std::string_view expand = {});
nlohmann::ordered_json json_of(const stripe::reversal& reversal, const stripe::session& session);
nlohmann::ordered_json stripe_event(
    std::string_view type, const nlohmann::ordered_json& object, base::time_point at, bool is_live);

} // namespace coursegate::sandbox
