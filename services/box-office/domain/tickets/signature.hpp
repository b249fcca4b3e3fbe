// The Ed25519 signature of a ticket's code, by OpenSSL.
#pragma once

#include "domain/tickets/ticket_code.hpp"

#include "coursegate/base/secret.hpp"

#include <string>
#include <string_view>

namespace coursegate::box_office {

// A private key is any 32 random bytes; its public key has 32 bytes, too. Both functions throw
// std::runtime_error when OpenSSL fails. The same input gives the same code.
std::string derive_public_key(const base::secret& private_key);
std::string sign_ticket_code(const code_payload& payload, const base::secret& private_key);

bool is_signed_by(std::string_view code, std::string_view public_key);

} // namespace coursegate::box_office
