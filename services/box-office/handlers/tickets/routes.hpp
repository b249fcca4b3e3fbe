// Ticket routes, and the worker that reconciles tickets with billing.
#pragma once

#include "handlers/context.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::runtime {
class slice_daemon;
}

namespace coursegate::box_office {

std::vector<site::inner_route> ticket_action_routes(const context& ctx); // transfer, attendee name, return
std::vector<site::inner_route> refund_request_routes(const context& ctx);
std::vector<site::inner_route> ticket_api_routes(const context& ctx);

// Consumes `entitlement_changed`, and sweeps every ten seconds. Any number of instances may run at once.
//
// A crash before an event's COMMIT: the event comes again, or the sweep is first. After COMMIT: the event finds
// nothing to do. The sweep has a transaction for each order, so an order that fails does not hold up the others.
void start_ticket_reconciliation(runtime::slice_daemon& daemon);

} // namespace coursegate::box_office
