// Derives the secret link that opens an entrance's scanner.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"

#include <string>

namespace coursegate::box_office {

// Returns the same secret for an entrance at each call.
std::string derive_scanner_secret(const base::keyring& keys, const base::uuid& entrance_id);

// Returns "/entrance/<secret>".
std::string scanner_link_path(const base::keyring& keys, const base::uuid& entrance_id);

} // namespace coursegate::box_office
