// What a shop sends to YooKassa, checked as YooKassa checks it: each fault is refused with the parameter's name.
#pragma once

#include "domain/yookassa/shop.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <string>

namespace coursegate::sandbox {

// All of them throw yookassa::refusal.
nlohmann::json read_object(const std::string& body); // an empty one is {}
std::int64_t read_amount(const nlohmann::json& in, const std::string& name, const std::string& inside = {});
yookassa::payment_wish read_payment(const nlohmann::json& body, const yookassa::shop& s);

// By the rules of 54-FZ: somebody who gets it, each item with its tax, and together the amount. True: there was one; without one
// it is a fault where the shop's receipts come from YooKassa.
bool check_receipt(const nlohmann::json& body, const yookassa::shop& s, std::int64_t amount);

} // namespace coursegate::sandbox
