#include "coursegate/http/trusted_proxies.hpp"

#include "text.hpp"

#include "coursegate/base/text.hpp"

#include <boost/asio/ip/address.hpp>

#include <algorithm>
#include <charconv>
#include <stdexcept>

namespace coursegate::http {

namespace ip = boost::asio::ip;

namespace {

constexpr int bits_before_ipv4 = 96;

std::optional<ip::address> parse_address(std::string_view text)
{
    boost::system::error_code ec;
    auto out = ip::make_address(std::string(text), ec);
    if (ec)
        return std::nullopt;
    if (out.is_v6() && out.to_v6().is_v4_mapped())
        return ip::make_address_v4(ip::v4_mapped, out.to_v6());
    if (out.is_v6() && out.to_v6().scope_id() != 0) // fe80::1%eth0: the interface is the proxy's
        return ip::address_v6(out.to_v6().to_bytes());
    return out;
}

std::array<unsigned char, 16> to_ipv6_bytes(const ip::address& address)
{
    return address.is_v4() ? ip::make_address_v6(ip::v4_mapped, address.to_v4()).to_bytes()
                           : address.to_v6().to_bytes();
}

// Empty parts are left out. Quotes don't join parts: no address has a comma, and the first part may come from
// the client and contain an unclosed quote.
std::vector<std::string_view> split_list(std::string_view text, char mark)
{
    std::vector<std::string_view> out;
    for (std::size_t from = 0; from < text.size();) {
        const auto end = std::min(text.find(mark, from), text.size());
        if (const auto part = base::trimmed(text.substr(from, end - from)); !part.empty())
            out.push_back(part);
        from = end + 1;
    }
    return out;
}

std::string joined_header_values(const headers& fields, std::string_view header_name)
{
    std::string out;
    for (const auto& [name, value] : fields.all())
        if (equals_ignore_case(name, header_name))
            out += (out.empty() ? "" : ",") + value;
    return out;
}

// Returns the value after for= in `for="[2001:db8::1]:443";proto=https`.
std::string_view forwarded_for_value(std::string_view element)
{
    constexpr std::string_view name = "for=";
    for (const auto pair : split_list(element, ';'))
        if (pair.size() > name.size() && equals_ignore_case(pair.substr(0, name.size()), name))
            return pair.substr(name.size());
    return element;
}

} // namespace

std::optional<std::string> parse_forwarded_address(std::string_view forwarded)
{
    auto text = base::trimmed(forwarded);
    if (text.size() >= 2 && text.front() == '"' && text.back() == '"')
        text = base::trimmed(text.substr(1, text.size() - 2));
    if (text.starts_with('[')) {
        const auto end = text.find(']');
        if (end == text.npos || (end + 1 < text.size() && text[end + 1] != ':'))
            return std::nullopt;
        text = text.substr(1, end - 1);
    }
    else if (std::count(text.begin(), text.end(), ':') == 1)
        text = text.substr(0, text.find(':'));
    const auto address = parse_address(text);
    return address ? std::optional(address->to_string()) : std::nullopt;
}

std::string anonymize_address(const std::string& address)
{
    const auto parsed = parse_address(address);
    if (!parsed)
        return "unknown";
    if (parsed->is_v4())
        return ip::make_address_v4(parsed->to_v4().to_uint() & 0xFFFFFF00U).to_string() + "/24";
    auto bytes = parsed->to_v6().to_bytes();
    std::fill(bytes.begin() + 6, bytes.end(), 0);
    return ip::make_address_v6(bytes).to_string() + "/48";
}

trusted_proxies::trusted_proxies(const std::vector<std::string>& entries)
{
    for (const auto& entry : entries)
        networks_.push_back(parse_network(entry));
}

trusted_proxies::network trusted_proxies::parse_network(std::string_view entry)
{
    const auto slash = std::min(entry.find('/'), entry.size());
    const auto address = parse_address(entry.substr(0, slash));
    int bits = address && address->is_v4() ? 32 : 128;
    const int limit = bits;
    bool is_correct = address.has_value();
    if (is_correct && slash < entry.size()) {
        const auto* end = entry.data() + entry.size();
        const auto [stopped, ec] = std::from_chars(entry.data() + slash + 1, end, bits);
        is_correct = ec == std::errc() && stopped == end && bits >= 0 && bits <= limit;
    }
    if (!is_correct)
        throw std::invalid_argument(
            "'" + std::string(entry) + "' is neither an IP address nor a network such as 172.18.0.0/16");
    return {to_ipv6_bytes(*address), bits + (address->is_v4() ? bits_before_ipv4 : 0)};
}

bool trusted_proxies::contains(std::string_view address) const
{
    if (networks_.empty())
        return false;
    const auto parsed = parse_address(address);
    if (!parsed)
        return false;
    const auto bytes = to_ipv6_bytes(*parsed);
    return std::any_of(networks_.begin(), networks_.end(), [&](const network& trusted) {
        const auto whole_bytes = static_cast<std::size_t>(trusted.bits / 8);
        const int rest = trusted.bits % 8;
        return std::equal(bytes.begin(), bytes.begin() + trusted.bits / 8, trusted.address.begin()) &&
               (rest == 0 || ((bytes[whole_bytes] ^ trusted.address[whole_bytes]) >> (8 - rest)) == 0);
    });
}

trusted_proxies::caller trusted_proxies::caller_of(const std::string& peer, const headers& fields) const
{
    caller out{peer, {}};
    if (!contains(peer))
        return out;
    const bool is_usual = fields.has("X-Forwarded-For");
    const auto line = joined_header_values(fields, is_usual ? "X-Forwarded-For" : "Forwarded");
    const auto chain = split_list(line, ',');
    for (auto forwarded = chain.rbegin(); forwarded != chain.rend(); ++forwarded) {
        const auto address = parse_forwarded_address(is_usual ? *forwarded : forwarded_for_value(*forwarded));
        if (!address)
            return {peer, std::string(*forwarded)};
        out.address = *address;
        if (!contains(out.address))
            break;
    }
    return out;
}

} // namespace coursegate::http
