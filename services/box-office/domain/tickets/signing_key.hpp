// Generates and uses the numbered keys that sign tickets. Anybody with a private key can make tickets, so private
// keys leave this file only encrypted.
//
// An offline scanner does not know a newer key, so a ticket keeps the key that signed it.
#pragma once

#include "domain/tickets/ticket.hpp"

#include "coursegate/base/keyring.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::box_office {

struct public_key
{
    int number = 0;
    std::string key; // 32 raw bytes
};

struct signing_key
{
    std::string public_bytes;
    std::string encrypted_private_key;
};

// Generates a key pair. Its private key decrypts only under the same `number`.
signing_key generate_signing_key(const base::keyring& keys, int number);

// Returns the ticket's code, signed with the key of this number. Throws std::runtime_error if SECRET_KEY cannot
// decrypt the key.
std::string signed_ticket_code(
    const base::keyring& keys, int number, std::string_view encrypted_private_key, const ticket& ticket);

// Returns true if the code names one of the accepted keys and has its signature.
bool is_authentic_code(std::string_view code, const std::vector<public_key>& accepted);

} // namespace coursegate::box_office
