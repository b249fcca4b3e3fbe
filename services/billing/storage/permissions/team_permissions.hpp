// Team permissions in a shop (decision 67). Members need `sales`, and each action that gives away money or videos
// needs an additional permission. Owners pass every check.
//
// Members never see keys, payouts or the seller's legal details.
#pragma once

#include "storage/orders/orders.hpp"
#include "storage/products.hpp"
#include "storage/refunds/refunds.hpp"
#include "storage/sellers/sellers.hpp"

#include "coursegate/site/visitor.hpp"

namespace coursegate::billing {

using site::right;

// Whether the visitor has `sales` and `required_right` in every course of the shop.
bool has_shop_permission(const site::visitor& viewer, const seller& shop, right required_right);
// Throws `request_error` (forbidden) otherwise.
void require_shop_permission(const site::visitor& viewer, const seller& shop, right required_right);
// Checks the permission that the request's route names. `free_access` is left to the functions below, because it is
// given by course.
void require_route_permission(const site::visitor& viewer, const seller& shop);
// Throws `request_error`: not_found for a shop that the visitor does not see, else as require_route_permission().
seller load_authorized_shop(db::transaction& tx, const site::visitor& viewer, const base::uuid& seller_id);

// Whether the visitor has `free_access` in every course of the product.
bool can_grant_free_access(const site::visitor& viewer, const product& product);
// Both throw `request_error` (forbidden).
void require_gift_permission(const site::visitor& viewer, const product& product);
void require_gift_permission(const site::visitor& viewer, std::int64_t course_id);

// The shop's codes without those above 50 %, unless the visitor has `large_codes`: anyone who sees a code can share
// it. A code that makes a product almost free needs `free_access` as well.
std::vector<promo_code> visible_promo_codes(
    db::transaction& tx, const site::visitor& viewer, const seller& shop);
// Empties the order's code for the same reason.
void hide_large_discount_code(const site::visitor& viewer, const seller& shop, order& order);

// As save_promo_code() and save_product(), after the checks of the visitor's permissions. The checks lock the seller,
// so that a code and a price that change at the same time are compared. They throw `request_error` naming "percent",
// "amount_off.amount" or "prices".
void authorize_and_save_code(
    db::transaction& tx, const site::actor& by, const site::visitor& viewer, const promo_code& code);
void authorize_and_save_product(
    db::transaction& tx, const site::actor& by, const site::visitor& viewer, const product& product);

// As issue_refund(). Returning almost all the money while the buyer keeps the goods needs `free_access`.
void authorize_and_refund(
    db::transaction& tx, const site::actor& by, const site::visitor& viewer, const refund_decision& decision);

} // namespace coursegate::billing
