// What is on sale, and one product with the way to buy it.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders.hpp"

#include <optional>
#include <string>

namespace coursegate::billing {

// All that is on sale, or (?course=, ?lesson=) what opens something of a course, or a lesson of it: where that is one product, the page
// is its own.
async::task<http::response> shop_page(const context& d, http::request& request, const visitor& who);
async::task<http::response> product_page(const context& d, http::request& request, const visitor& who);

// Before a promo code is looked at: why it is not. Whoever has typed too many wrong ones within an hour may not guess on.
async::task<std::optional<order_refusal>> begin_try(const context& d, const visitor& who, std::string code);
// What came of it, where there was one.
async::task<void> end_try(
    const context& d, const visitor& who, std::string code, std::optional<order_refusal> refusal);

// What was typed into a product's form: it comes back into the page.
struct typed_order
{
    std::optional<std::string> email{}; // nothing: the buyer's own
    std::string code{};
    std::optional<order_refusal> refusal{}; // why there is no order yet
    std::string error{};                    // the same, where it is something else
};
async::task<http::response> show_product(
    const context& d, const visitor& who, base::uuid product_id, typed_order typed);

} // namespace coursegate::billing
