// Encodes bytes as text and back (hex, base64, percent encoding), computes hashes, and generates secure random bytes.
#pragma once

#include "coursegate/base/result.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::base {

std::string to_hex(std::string_view bytes);       // lower case
std::string to_base64(std::string_view bytes);    // RFC 4648 §4, padded
std::string to_base64url(std::string_view bytes); // RFC 4648 §5, not padded
// Accepts §4 and §5 (url), padded or not; errc::malformed.
result<std::string> from_base64(std::string_view text);
std::string percent_encode(std::string_view text); // everything but RFC 3986 unreserved characters
// Returns nullopt if a % is not followed by two hex digits.
std::optional<std::string> percent_decode(std::string_view text);
int hex_value(char digit);                    // -1 if `digit` is not a hex digit
std::string random_bytes(std::size_t count);  // from the operating system's CSPRNG; throws if there is none
std::string random_digits(std::size_t count); // decimal digits, uniform, same source
std::string sha256(std::string_view bytes);   // 32 raw bytes
std::string hmac_sha256(std::string_view key, std::string_view bytes); // RFC 2104, 32 raw bytes

} // namespace coursegate::base
