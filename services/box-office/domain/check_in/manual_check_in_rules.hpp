// Why staff cannot check a ticket in on the attendee list. The errors name "ticket_id".
#pragma once

#include "domain/tickets/ticket.hpp"

#include "coursegate/site/request_error.hpp"

namespace coursegate::box_office {

// Throws request_error for a returned or stream-only ticket.
void require_admission_to_venue(const ticket& ticket);

site::request_error check_in_closed_error();
site::request_error too_many_check_ins_error();

} // namespace coursegate::box_office
