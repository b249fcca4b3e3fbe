// Decides whether a ticket can be transferred.
#pragma once

#include "domain/tickets/ticket.hpp"

#include <string_view>

namespace coursegate::box_office {

// Returns a translatable text that says why the ticket cannot be transferred or named. It is empty if it can.
std::string_view transfer_denial_reason(const ticket& ticket, base::time_point now);

// Throws request_error (conflict) with that reason, if there is one.
void require_transferable(const ticket& ticket, base::time_point now);

// Throws request_error (conflict) if the ticket has reached its limit of transfers.
void require_transfers_left(const ticket& ticket);

} // namespace coursegate::box_office
