// Checks what a scanned code alone can prove.
#pragma once

#include "domain/shows/show.hpp"
#include "domain/tickets/signing_key.hpp"

#include <string>
#include <vector>

namespace coursegate::box_office {

// Returns "garbage", "forged", "other_show" or "stream_only". The result is empty for an authentic code that admits
// to the venue.
std::string code_rejection_reason(const std::string& code, const std::vector<public_key>& keys,
    int show_number, const std::vector<ticket_type>& ticket_types);

} // namespace coursegate::box_office
