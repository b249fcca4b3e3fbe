#include "domain/check_in/manual_check_in_rules.hpp"

#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {

using texts::msg;

void require_admission_to_venue(const ticket& ticket)
{
    if (ticket.state != ticket_state::valid)
        throw site::validation_error("ticket_id", msg("This ticket has been returned."));
    if (!ticket.has_entrance)
        throw site::validation_error("ticket_id", msg("Ticket is for the live stream only"));
}

site::request_error check_in_closed_error()
{
    return site::validation_error(
        "ticket_id", msg("Check-in is open from 24 hours before the event until 6 hours after it."));
}

site::request_error too_many_check_ins_error()
{
    return site::validation_error("ticket_id", msg("This check-in has been undone too many times today."));
}

} // namespace coursegate::box_office
