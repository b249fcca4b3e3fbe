// Finds the client's address behind reverse proxies. Each proxy records the address that it saw; only trusted
// proxies are believed.
#pragma once

#include "coursegate/http/message.hpp"

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::http {

// Parses the address that a proxy recorded: 203.0.113.7, 203.0.113.7:51234, [2001:db8::1]:443, "[::1]".
// Returns nullopt for text without an address ("unknown"). An IPv4 address is returned as IPv4, however it is
// written.
std::optional<std::string> parse_forwarded_address(std::string_view forwarded);

// Anonymizes an address for the log: 203.0.113.0/24 or 2001:db8:1::/48. Such a network shows where an attack
// comes from without identifying a person. Returns "unknown" for text that is not an address.
std::string anonymize_address(const std::string& address);

class trusted_proxies
{
public:
    // Addresses and networks: 10.0.0.2, 172.18.0.0/16, ::1/128. Throws std::invalid_argument with a message that names
    // the entry.
    explicit trusted_proxies(const std::vector<std::string>& entries);

    bool contains(std::string_view address) const;

    struct caller
    {
        std::string address;
        std::string unreadable; // a proxy's entry that can't be parsed; `address` is then the peer's
    };
    // Returns the last address in the chain that is not a trusted proxy. Reads X-Forwarded-For, or Forwarded
    // (RFC 7239) if that header is absent. A client that connects directly can write anything there, so its
    // headers are ignored.
    caller caller_of(const std::string& peer, const headers& fields) const;

private:
    struct network
    {
        std::array<unsigned char, 16> address; // IPv4 is stored mapped to IPv6: ::ffff:10.0.0.2
        int bits;                              // the prefix length
    };
    static network parse_network(std::string_view entry);

    std::vector<network> networks_;
};

} // namespace coursegate::http
