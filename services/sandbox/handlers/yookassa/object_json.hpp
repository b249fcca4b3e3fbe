// YooKassa's objects as its API and its webhooks show them.
#pragma once

#include "domain/yookassa/shop.hpp"

#include <nlohmann/json.hpp>

#include <string_view>

namespace coursegate::sandbox {

nlohmann::ordered_json rouble_amount_json(std::int64_t kopecks); // {"value":"1000.00","currency":"RUB"}
nlohmann::ordered_json json_of(const yookassa::payment& payment, const yookassa::shop& shop);
nlohmann::ordered_json json_of(const yookassa::refund& refund);
nlohmann::ordered_json json_of(const yookassa::receipt& receipt);

} // namespace coursegate::sandbox
