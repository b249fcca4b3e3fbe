// The status that a buyer sees for an order, whichever arrives first: the returning buyer or the provider's response.
#pragma once

#include "domain/state_machines.hpp"

#include <optional>

namespace coursegate::billing {

enum class purchase_status
{
    needs_payment_method, // the order has no payment yet
    preparing,            // we have asked the provider for its payment page
    awaiting_payment,     // the provider waits for the buyer
    payment_failed,       // the last payment failed, or could not be created
    partially_paid,       // part of the money has arrived, and no payment is in progress for the rest
    active,               // the order is paid, and the buyer has access
    access_expired,       // the order was paid, and its term has ended
    already_owned, // the order ended unpaid or was a duplicate; the buyer owns the same through another order
    order_expired, // nobody paid in time
    cancelled,
    refunded,
};

struct purchase_state
{
    order_state order = order_state::open;
    std::optional<payment_state> last{}; // the state of the order's newest payment
    bool is_partially_paid = false;      // part of the money has arrived
    bool is_term_over = false;           // the purchased term has ended
    bool is_owned = false;               // the buyer already owns all that the order would unlock
};
purchase_status purchase_status_of(const purchase_state& state);

// Whether we are waiting for a provider's response. No event announces that response.
bool is_awaiting_provider(purchase_status status);

} // namespace coursegate::billing
