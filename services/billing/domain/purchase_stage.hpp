// The status that a buyer sees for an order, whichever arrives first: the returning buyer or the provider's
// answer.
#pragma once

#include "domain/states.hpp"

#include <optional>

namespace coursegate::billing {

enum class purchase_stage
{
    to_choose,  // the order has no payment yet
    preparing,  // we have asked the provider for its payment page
    to_pay,     // the provider waits for the buyer
    refused,    // the last payment failed, or could not be created
    too_little, // part of the money has arrived, and no payment is under way for the rest
    opened,     // the order is paid, and the buyer has access
    over,       // the order was paid, and its term has ended
    had,        // the order ended unpaid or was a duplicate; the buyer owns the same through another order
    too_late,   // nobody paid in time
    cancelled,
    given_back,
};

struct purchase_facts
{
    order_state order = order_state::open;
    std::optional<payment_state> last{}; // the state of the order's newest payment
    bool has_part = false;               // part of the money has arrived
    bool is_over = false;                // the purchased term has ended
    bool is_had = false;                 // the buyer already owns all that the order would open
};
purchase_stage stage_of(const purchase_facts& f);

// Whether we are waiting for a provider's answer. No event announces that answer.
bool waits(purchase_stage s);

} // namespace coursegate::billing
