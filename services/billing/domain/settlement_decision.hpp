// Decides what happens to money that arrived for an order: it pays the order, waits for the rest, or is
// refunded with a reason for the buyer.
#pragma once

#include "domain/state_machines.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace coursegate::billing {

// Why money is refunded automatically.
enum class auto_refund_reason
{
    overpaid,
    paid_twice,     // the order was paid already
    underpaid,      // only a part of the money arrived in time
    owned,          // the buyer already owns the contents
    sold_out,       // the order expired, and other buyers took the last seats
    code_exhausted, // the order expired, and other buyers took the promo code's last uses
    ended,          // the product's term ended before the order was paid
    off_sale,       // the product's listing is no longer sold, as when an event is cancelled or over
    cancelled,      // the order was cancelled
    unusable,       // a subscription's period would have given the buyer nothing
    course_closed,  // staff have closed the course for the buyer
};

struct settlement_input
{
    order_state state = order_state::open;
    std::int64_t total = 0;
    std::int64_t available = 0;     // received, and neither spent nor being refunded
    bool is_owned = false;          // the buyer already owns the contents for at least as long
    bool has_ended = false;         // the product's end date has passed
    bool holds_code_use = true;     // the order holds a use of its promo code, or needs none
    bool has_seats = true;          // the order holds its seats, or they are still free, or it needs none
    bool is_off_sale = false;       // see billing.is_off_sale()
    bool is_unusable = false;       // see domain/period_usability.hpp
    bool has_closed_course = false; // see billing.has_closed_course()
};

struct settlement
{
    bool pays_order = false;
    std::int64_t refund_amount = 0;
    auto_refund_reason refund_reason = auto_refund_reason::overpaid; // valid only if refund_amount > 0
};
settlement decide_settlement(const settlement_input& input);

// Translatable texts. {title} is the order's title, {amount} the refunded amount.
std::string_view refund_reason_label(auto_refund_reason reason); // for staff: "Duplicate payment"
std::string_view refund_explanation(auto_refund_reason reason);  // for the buyer: a sentence or two

} // namespace coursegate::billing
