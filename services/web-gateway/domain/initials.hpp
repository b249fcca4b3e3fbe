// The letters that stand in for a person's photo.
#pragma once

#include <string>

namespace coursegate::web_gateway {

// "AK" of "Anna Karenina": its first letters, whatever their alphabet.
std::string initials_of(const std::string& name);

} // namespace coursegate::web_gateway
