// One order as its seller sees it.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders.hpp"

#include <string>
#include <string_view>

namespace coursegate::billing {

// "paid", a text of the catalogue
std::string_view state_name(const order& o);

// Throws `refused`: not_found for another seller's, forbidden for whoever may only look.
order order_to_run(db::transaction& tx, const visitor& who, const base::uuid& order_id);

// What was typed to give money back: it comes back into the form with what was wrong.
struct typed_refund
{
    std::string amount{}, reason{};
};
async::task<http::response> show_order(
    const context& d, const visitor& who, base::uuid order_id, std::string error, typed_refund typed);

} // namespace coursegate::billing
