// The checks of a scanned code that need no ticket row: its format, signature, show and ticket type.
#pragma once

#include "domain/check_in/entrance.hpp"
#include "domain/shows/show.hpp"
#include "domain/tickets/signing_key.hpp"

#include <string>
#include <vector>

namespace coursegate::box_office {

// Returns nullopt for an authentic code that admits to the venue.
std::optional<scan_verdict> code_rejection_reason(const std::string& code,
    const std::vector<public_key>& keys, int show_number, const std::vector<ticket_type>& ticket_types);

} // namespace coursegate::box_office
