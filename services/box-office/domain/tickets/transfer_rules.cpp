#include "domain/tickets/transfer_rules.hpp"

#include "domain/tickets/ticket_errors.hpp"

#include "coursegate/site/limit_reached.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {
namespace {

using texts::say;

constexpr int max_transfers = 20; // each one sends two notifications, and the code has one byte for the issue

} // namespace

std::string_view transfer_denial_reason(const ticket& t, base::time_point now)
{
    if (t.can_transfer)
        return {};
    if (t.state != ticket_state::valid)
        return say("This ticket has been returned.");
    if (t.scanned_at)
        return say("This ticket has already been checked in.");
    if (t.watched_at)
        return say("This ticket has been used to watch the stream.");
    if (t.is_cancelled)
        return say("This event has been cancelled.");
    return t.ends_at <= now
               ? say("The event has ended.")
               : say("This ticket is not transferable because it comes with your season pass or course.");
}

void require_transferable(const ticket& t, base::time_point now)
{
    if (const auto obstacle = transfer_denial_reason(t, now); !obstacle.empty())
        throw ticket_conflict_error(obstacle);
}

void require_transfers_left(const ticket& t)
{
    if (t.issue > max_transfers)
        throw site::limit_reached("", {std::string(say("A ticket can be transferred up to {max} times.")),
                                          {{"max", std::to_string(max_transfers)}}});
}

} // namespace coursegate::box_office
