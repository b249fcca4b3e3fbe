#include "domain/tickets/transfer_rules.hpp"

#include "domain/tickets/ticket_errors.hpp"

#include "coursegate/site/limit_reached.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {
namespace {

using texts::msg;

constexpr int max_transfers = 20; // each one sends two notifications, and the code has one byte for the issue

} // namespace

std::string_view transfer_denial_reason(const ticket& ticket, base::time_point now)
{
    if (ticket.can_transfer)
        return {};
    if (ticket.state != ticket_state::valid)
        return msg("This ticket has been returned.");
    if (ticket.scanned_at)
        return msg("This ticket has already been checked in.");
    if (ticket.watched_at)
        return msg("This ticket has been used to watch the stream.");
    if (ticket.is_cancelled)
        return msg("This event has been cancelled.");
    return ticket.ends_at <= now
               ? msg("The event has ended.")
               : msg("This ticket is not transferable because it comes with your season pass or course.");
}

void require_transferable(const ticket& ticket, base::time_point now)
{
    if (const auto denial_reason = transfer_denial_reason(ticket, now); !denial_reason.empty())
        throw ticket_conflict_error(denial_reason);
}

void require_transfers_left(const ticket& ticket)
{
    if (ticket.issue > max_transfers)
        throw site::limit_reached("", {std::string(msg("A ticket can be transferred up to {max} times.")),
                                          {{"max", std::to_string(max_transfers)}}});
}

} // namespace coursegate::box_office
