// The only words and values that a report repeats from a request or a response. Letter case is ignored.
#pragma once

#include <string_view>

namespace coursegate::probe {

// A word of an API path, of a field name or of a usual error message.
bool is_known_word(std::string_view word);

// A value of an enumeration, in the field where it is expected.
bool is_known_value(std::string_view field, std::string_view value);

// A field that is known to hold a secret. It is left out together with its name.
bool is_secret_field(std::string_view field);

bool is_message_field(std::string_view field);

} // namespace coursegate::probe
