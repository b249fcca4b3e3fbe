// The signed content of a ticket's QR code. A scanner verifies it with a public key alone.
//
// 15 bytes of payload and their Ed25519 signature (64 bytes), as 127 characters of Crockford's base32:
//
//     byte   0          1     2-5    6-9      10     11      12-14
//            format 1   key   show   ticket   kind   issue   zero       numbers are big-endian
//
// Anybody can read a QR code, so it has no name and no price.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::box_office {

// The signing key, show, ticket and ticket type (`kind`) by their `number`, not their id, and ticket::issue.
struct code_payload
{
    std::uint8_t key = 0;
    std::uint32_t show = 0;
    std::uint32_t ticket = 0;
    std::uint8_t kind = 0;
    std::uint8_t issue = 0;

    bool operator==(const code_payload&) const = default;
};

inline constexpr std::size_t payload_size = 15;
inline constexpr std::size_t signature_size = 64;

// The payload, followed by a zeroed signature (domain/tickets/signature.hpp).
std::string encode_unsigned_code(const code_payload& payload);
std::string to_crockford(std::string_view bytes);
// Payload and signature; empty unless `code` is a whole code whose bits after the last byte are zero.
std::string decode_code_bytes(std::string_view code);

// Parses a code without verifying it. Accepts lowercase, and O, I and L for the digits that they resemble. nullopt:
// `code` is not a code of this format.
std::optional<code_payload> parse_ticket_code(std::string_view code);

// "HTTPS://SCHOOL.EXAMPLE/T/<code>". Uppercase QR codes are smaller; a path in `site_url` keeps its case.
std::string ticket_code_url(std::string site_url, std::string_view code);

} // namespace coursegate::box_office
