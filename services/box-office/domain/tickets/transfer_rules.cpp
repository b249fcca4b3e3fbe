#include "domain/tickets/transfer_rules.hpp"

#include "domain/tickets/ticket_errors.hpp"

#include "coursegate/site/limit_reached.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {
namespace {

using texts::say;

constexpr int max_transfers = 20; // each one sends two notifications, and the code has one byte for the issue

} // namespace

std::string_view transfer_denial_reason(const ticket& ticket, base::time_point now)
{
    if (ticket.can_transfer)
        return {};
    if (ticket.state != ticket_state::valid)
        return say("This ticket has been returned.");
    if (ticket.scanned_at)
        return say("This ticket has already been checked in.");
    if (ticket.watched_at)
        return say("This ticket has been used to watch the stream.");
    if (ticket.is_cancelled)
        return say("This event has been cancelled.");
    return ticket.ends_at <= now
               ? say("The event has ended.")
               : say("This ticket is not transferable because it comes with your season pass or course.");
}

void require_transferable(const ticket& ticket, base::time_point now)
{
    if (const auto obstacle = transfer_denial_reason(ticket, now); !obstacle.empty())
        throw ticket_conflict_error(obstacle);
}

void require_transfers_left(const ticket& ticket)
{
    if (ticket.issue > max_transfers)
        throw site::limit_reached("", {std::string(say("A ticket can be transferred up to {max} times.")),
                                          {{"max", std::to_string(max_transfers)}}});
}

} // namespace coursegate::box_office
