// Warns a seller about prices outside the limits of a payment method (domain/payment_limits.hpp).
#pragma once

#include "handlers/seller_pages/page_helpers.hpp"
#include "storage/products.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/sellers/provider_accounts.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

// "YooKassa accepts amounts from 1 ₽ to 700,000 ₽."; empty if the provider has no limits in this currency.
std::string format_payment_limits(const shop_translator& tr, provider_kind provider, currency currency);

// A warning for each of the product's prices and each payment method that is on and does not take that price. With a
// `code`: only for the prices that the code takes outside the limits.
std::vector<std::string> price_limit_warnings(const shop_translator& tr,
    const std::vector<seller_account>& accounts, const product& product, const promo_code* code = nullptr);

// "Seats taken: 28 of 30, including 2 awaiting payment"; empty for an unlimited product.
std::string format_stock_level(const shop_translator& tr, const std::optional<stock_level>& stock);

} // namespace coursegate::billing
