// Validates a shop's requests as YooKassa does; each error names the parameter.
#pragma once

#include "domain/yookassa/shop.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <string>

namespace coursegate::sandbox {

// All of them throw yookassa::api_error.
nlohmann::json parse_json_body(const std::string& body); // an empty body is {}
std::int64_t read_amount(
    const nlohmann::json& object, const std::string& name, const std::string& prefix = {});
yookassa::payment_params read_payment(const nlohmann::json& body, const yookassa::shop& shop);

// Checks a receipt by the rules of 54-FZ: it has a recipient, each item has its tax, and the items sum to the
// amount. Returns the items; none if there was no receipt. A missing receipt is an error if YooKassa sends the shop's
// receipts.
yookassa::receipt_items check_receipt(
    const nlohmann::json& body, const yookassa::shop& shop, std::int64_t amount);

// The body of POST /receipts, whose items sum to its settlements. The caller checks `payment` or `refund`.
yookassa::receipt read_receipt(const nlohmann::json& body, const yookassa::shop& shop);

} // namespace coursegate::sandbox
