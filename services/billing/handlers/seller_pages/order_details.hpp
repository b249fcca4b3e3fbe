// One order as its seller sees it.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders/orders.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

// The order's state as a translatable text: "paid".
std::string_view order_state_label(const order& order);

// Throws `request_error`: not_found for another seller's order, forbidden if the visitor has read-only access.
order load_managed_order(db::transaction& tx, const visitor& viewer, const base::uuid& order_id);

enum class order_form
{
    other,
    refund,
    item_refund, // the refund of some of the order's items
    dispute,
};

// The fields of the refund form or the dispute form as entered, to fill that form in again after an error.
struct refund_fields
{
    std::string amount{}, reason{};
    order_form form = order_form::other; // the one that was sent
};
async::task<http::response> render_order_page(const context& ctx, const visitor& viewer, base::uuid order_id,
    std::string error, refund_fields form_values);

} // namespace coursegate::billing
