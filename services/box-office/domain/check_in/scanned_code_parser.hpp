// Extracts a ticket code from handheld scanner input. pages/assets/scanner_validation.js does the same on the device.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::box_office {

// `text` is the code, or the URL that ends in the code. Letters of a Russian or Ukrainian keyboard layout become
// the Latin letters of the same keys. The result is unchecked: parse_ticket_code() says whether it is a code.
std::string extract_ticket_code(std::string_view text);

// Whether `text` is a name or a ticket number that somebody typed, rather than something that was scanned.
bool is_attendee_search(std::string_view text);

} // namespace coursegate::box_office
