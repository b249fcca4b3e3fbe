// One order as its seller sees it.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

// The order's state as a translatable text: "paid".
std::string_view state_name(const order& o);

// Throws `refused`: not_found for another seller's order, forbidden if the visitor has read-only access.
order order_to_run(db::transaction& tx, const visitor& who, const base::uuid& order_id);

// The fields of the refund form or the dispute form as typed, to fill that form in again after an error.
struct typed_refund
{
    std::string amount{}, reason{};
    std::string_view form{}; // "refund", "piece" or "dispute"; empty: another form was sent
};
async::task<http::response> show_order(
    const context& d, const visitor& who, base::uuid order_id, std::string error, typed_refund typed);

} // namespace coursegate::billing
