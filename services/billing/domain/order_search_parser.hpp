// Parses an order search query, which may contain any identifier that we have shown or sent.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::billing {

// Normalizes a `?from=` tag to at most 32 lowercase Latin or Cyrillic letters, digits, "-" and "_". Other characters
// are dropped, so that a mistyped link still works.
std::string normalize_source_tag(std::string_view entered);

} // namespace coursegate::billing
