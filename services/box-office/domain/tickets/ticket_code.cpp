#include "domain/tickets/ticket_code.hpp"

#include "coursegate/base/url.hpp"

#include <algorithm>

namespace coursegate::box_office {
namespace {

constexpr std::string_view crockford_digits = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
constexpr char code_format = 1;
constexpr std::size_t code_size = ((payload_size + signature_size) * 8 + 4) / 5;

char to_ascii_upper(char c)
{
    return c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
}

} // namespace

std::string encode_unsigned_code(const code_payload& payload)
{
    std::string bytes{code_format, static_cast<char>(payload.key)};
    for (const auto number : {payload.show, payload.ticket})
        for (const unsigned shift : {24U, 16U, 8U, 0U})
            bytes += static_cast<char>(number >> shift & 255U);
    bytes += {static_cast<char>(payload.kind), static_cast<char>(payload.issue)};
    bytes.resize(payload_size + signature_size);
    return bytes;
}

std::string to_crockford(std::string_view bytes)
{
    std::string out;
    unsigned pending = 0;
    unsigned bits = 0;
    for (const char byte : bytes) {
        pending = pending << 8U | static_cast<unsigned char>(byte);
        for (bits += 8; bits >= 5; bits -= 5)
            out += crockford_digits[pending >> (bits - 5) & 31U];
    }
    if (bits > 0)
        out += crockford_digits[pending << (5 - bits) & 31U];
    return out;
}

std::string decode_code_bytes(std::string_view code)
{
    if (code.size() != code_size)
        return {};
    std::string out;
    unsigned pending = 0;
    unsigned bits = 0;
    for (const char character : code) {
        const char c = to_ascii_upper(character);
        const auto digit = crockford_digits.find(c == 'O' ? '0' : c == 'I' || c == 'L' ? '1' : c);
        if (digit == std::string_view::npos)
            return {};
        pending = pending << 5U | static_cast<unsigned>(digit);
        bits += 5;
        if (bits >= 8) {
            bits -= 8;
            out += static_cast<char>(pending >> bits & 255U);
        }
    }
    return (pending & ((1U << bits) - 1)) == 0 && out[0] == code_format ? out : std::string();
}

std::optional<code_payload> parse_ticket_code(std::string_view code)
{
    const auto bytes = decode_code_bytes(code);
    if (bytes.empty())
        return std::nullopt;
    const auto* octets = reinterpret_cast<const unsigned char*>(bytes.data());
    const auto number_at = [octets](std::size_t first) {
        std::uint32_t out = 0;
        for (auto i = first; i < first + 4; ++i)
            out = out << 8U | octets[i];
        return out;
    };
    return code_payload{octets[1], number_at(2), number_at(6), octets[10], octets[11]};
}

std::string ticket_code_url(std::string site_url, std::string_view code)
{
    const auto path = base::split_url(site_url).root.size();
    for (std::size_t i = 0; i < path; ++i)
        site_url[i] = to_ascii_upper(site_url[i]);
    return site_url + "/T/" + std::string(code);
}

} // namespace coursegate::box_office
