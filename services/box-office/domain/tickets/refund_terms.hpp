// Decides whether a ticket can be returned, and for how much.
//
// A refund that the seller's refund schedule grants needs no approval, so the seat can be resold at once.
//
// A buyer cannot request a refund of the whole order once a ticket is scanned or transferred, or the show has begun.
// The seller can always refund: unused tickets go first, scanned ones last. An open dispute changes nothing. A season
// pass that has admitted its holder has no refund button.
//
// Watching on N devices at once marks N tickets as used. They can then be neither returned nor transferred, but are
// still valid at the entrance. Postponing a show by 12 hours or more makes its tickets unused again.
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
    std::string_view denial_reason; // a translatable text; empty: the holder may return the ticket
    bool needs_approval = false;    // requires seller approval; otherwise the ticket is returned at once
    int percent = 100;              // of the price
    base::money amount{};           // to refund
};

// `policy` is nullopt if billing has nothing left to refund for the order.
refund_terms calculate_refund_terms(
    const ticket& ticket, const std::optional<refund_policy>& policy, base::time_point now);

// Throws request_error (conflict) if the terms allow no return, or differ from the `amount` and `is_request` that the
// holder has seen.
void validate_return(const refund_terms& terms, std::int64_t amount, bool is_request);

} // namespace coursegate::box_office
