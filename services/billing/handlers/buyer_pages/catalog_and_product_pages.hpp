// The shop's list of products, and a product's page with its order form.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders/orders.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::billing {

// Lists all products on sale, or (?course=, ?lesson=) those that unlock part of a course or one of its lessons. If the
// filter leaves one product, shows that product's page. ?front=1: the part that web-gateway puts on the school's front
// page, or 204 if nothing is on sale.
async::task<http::response> shop_page(const context& ctx, http::request& request, const visitor& viewer);
async::task<http::response> seller_shop_page(
    const context& ctx, http::request& request, const visitor& viewer);
// ?code=: a promo code; ?lesson=: the lesson that the buyer came from; ?payment_method=: the payment method that the buyer chose
// before signing in; ?quantity=: how many items; ?from=: the tracking tag, which the lists of products pass on.
// ?amount= and ?currency=: what the buyer wants to pay for a product with a custom amount. No parameter orders
// anything: shop.js sends the form if this browser has pressed "Buy". ?box=1: only the purchase box, which the
// page of a listing includes.
async::task<http::response> product_page(const context& ctx, http::request& request, const visitor& viewer);

// Call before a promo code is checked. Returns too_many_codes if the visitor has entered too many wrong codes within
// an hour, which limits guessing.
async::task<std::optional<order_error>> begin_promo_attempt(
    const context& ctx, const visitor& viewer, std::string code);
// Call after the check, with its result. Only a code that does not exist counts against the limit.
async::task<void> end_promo_attempt(
    const context& ctx, const visitor& viewer, std::string code, std::optional<order_error> refusal);

// How a product that can renew is bought.
BOOST_DEFINE_ENUM_CLASS(checkout_plan, subscription, once)

// What the buyer entered into a product's form, to fill the form in again.
struct checkout_fields
{
    std::optional<std::string> email{}; // nothing: the address of the buyer's account
    std::string code{};
    std::optional<order_error> refusal{}; // why the order was rejected
    std::string error{};                  // any other error
    std::int64_t lesson_id = 0;           // that the buyer came from; 0: none
    std::string payment_option_key{};     // a payment_option key, chosen before signing in
    bool wants_offers = false;
    bool wants_renewal = false;
    int quantity = 1;
    std::string tracking_tag{}; // the ?from= tag
    std::string amount{};       // as entered; only a product with a custom amount reads it
    std::string currency{};     // of `amount`: "RUB"
    bool is_box_only = false;
    std::optional<std::string> full_name{}; // nothing: the form did not ask for it
    std::optional<checkout_plan> plan{};    // nothing: the buyer has not chosen
    std::string terms_version{};            // with renewal_terms: what the form showed, as in order_input
    std::vector<std::string> renewal_terms{};
};
// Reads ?code=, ?plan=, ?payment_method=, ?lesson=, ?quantity=, ?from=, ?amount= and ?currency=. Throws
// `request_error` naming "lesson" or "quantity".
checkout_fields parse_checkout_query(const http::request& request);
// The product's URL, with the parameters that parse_checkout_query() reads.
std::string checkout_path(const base::uuid& product_id, const checkout_fields& checkout);
// "?from=…" or nothing, for links to pages from which the buyer may go on to an order.
std::string source_tag_query(const checkout_fields& checkout);
async::task<http::response> render_product_page(
    const context& ctx, const visitor& viewer, base::uuid product_id, checkout_fields checkout);

} // namespace coursegate::billing
