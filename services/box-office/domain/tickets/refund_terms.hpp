// Decides whether a ticket can be returned, and for how much.
#pragma once

#include "domain/tickets/ticket.hpp"

#include "coursegate/base/money.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace coursegate::box_office {

// This is what billing would refund for a ticket of an order now.
struct refund_policy
{
    bool is_per_ticket = false; // false: only the whole order can be refunded
    base::money price{};        // of one ticket
    int percent = 0;            // that the seller's refund schedule grants
};

// The terms on which the ticket could be returned now.
struct refund_terms
{
    std::string_view obstacle;   // a translatable text; empty: the holder may return the ticket
    bool needs_approval = false; // requires seller approval; otherwise the ticket is returned at once
    int percent = 100;           // of the price
    base::money amount{};        // to refund
};

// `policy` is nullopt if billing has nothing left to refund for the order.
refund_terms calculate_refund_terms(
    const ticket& ticket, const std::optional<refund_policy>& policy, base::time_point now);

// Throws request_error (conflict) if the terms allow no return, or differ from the `amount` and `is_request` that the
// holder has seen.
void validate_return(const refund_terms& terms, std::int64_t amount, bool is_request);

} // namespace coursegate::box_office
