// What staff read in place of the stored message of a failed Boomstream call.
#pragma once

#include "coursegate/texts/phrase.hpp"

#include <string_view>

namespace coursegate::faults {

// `message` is Boomstream's own, a network error, or a sentence of ours. Only a message that is not recognized is quoted.
texts::phrase describe_boomstream_error(std::string_view message);

// Whether retries will keep failing until the author changes something, or writes to Boomstream's support.
bool needs_author(std::string_view boomstream_message);
// Whether a retry is known to be enough. Neither this nor needs_author() holds for an error that is not recognized.
bool is_temporary(std::string_view boomstream_message);

// Whether Boomstream is down, overloaded or out of our reach. An author can do nothing about that.
bool is_outage(std::string_view boomstream_message);

} // namespace coursegate::faults
