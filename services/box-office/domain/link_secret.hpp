// Transfer, scanner and calendar links contain a secret. The database stores only its hash.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::box_office {

// Returns 128 random bits in hexadecimal.
std::string generate_link_secret();

// Returns the hash under which a link is stored and looked up.
std::string link_lookup_key(std::string_view secret);

// The page on which the recipient accepts a transfer.
inline std::string transfer_link_path(std::string_view secret)
{
    return "/accept-ticket/" + std::string(secret);
}

} // namespace coursegate::box_office
