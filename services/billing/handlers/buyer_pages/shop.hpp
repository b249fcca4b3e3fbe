// The shop's list of products, and a product's page with its order form.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders.hpp"

#include <optional>
#include <string>

namespace coursegate::billing {

// Lists all products on sale, or (?course=, ?lesson=) those that open part of a course or one of its lessons.
// If the filter leaves one product, shows that product's page.
async::task<http::response> shop_page(const context& d, http::request& request, const visitor& who);
async::task<http::response> product_page(const context& d, http::request& request, const visitor& who);

// Call before a promo code is checked. Returns too_many_codes if the visitor has typed too many wrong codes
// within an hour, which limits guessing.
async::task<std::optional<order_refusal>> begin_try(const context& d, const visitor& who, std::string code);
// Call after the check, with its result. Only a code that does not exist counts against the limit.
async::task<void> end_try(
    const context& d, const visitor& who, std::string code, std::optional<order_refusal> refusal);

// What the buyer typed into a product's form, to fill the form in again.
struct typed_order
{
    std::optional<std::string> email{}; // nothing: the address of the buyer's account
    std::string code{};
    std::optional<order_refusal> refusal{}; // why the order was refused
    std::string error{};                    // any other error
};
async::task<http::response> show_product(
    const context& d, const visitor& who, base::uuid product_id, typed_order typed);

} // namespace coursegate::billing
