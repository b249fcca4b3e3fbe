#include "coursegate/amqp/settings.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/error.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/base/url.hpp"

#include <fmt/format.h>

#include <charconv>

namespace coursegate::amqp {

namespace {

[[noreturn]] void throw_invalid_url(std::size_t position, std::string_view problem)
{
    throw base::bad_configuration(fmt::format("AMQP_URL: address {}: {}", position, problem));
}

std::string decode_url_part(std::string_view text, std::size_t position, std::string_view part)
{
    auto out = base::percent_decode(text);
    if (!out)
        throw_invalid_url(
            position, fmt::format("the {} contains a % that is not followed by two hex digits", part));
    return std::move(*out);
}

broker_address parse_address(std::string_view url, std::size_t position)
{
    broker_address out;
    const auto parts = base::split_url(url);
    if (parts.scheme == "amqps") {
        out.tls = true;
        out.port = 5671;
    }
    else if (parts.scheme != "amqp")
        throw_invalid_url(position, "must begin with amqp:// or amqps://");

    if (url.find_first_of("?#") != std::string_view::npos)
        throw_invalid_url(position, "must not contain ? or # (in a password, encode them as %3F and %23)");

    if (parts.path.size() > 1)
        out.vhost = decode_url_part(parts.path.substr(1), position, "vhost");
    if (parts.user.empty())
        throw_invalid_url(position, "has no user (amqp://user:password@host)");
    if (parts.authority[parts.user.size()] != ':')
        throw_invalid_url(position, "has no password (amqp://user:password@host)");
    out.user = decode_url_part(parts.user, position, "user");
    out.password = base::secret(decode_url_part(parts.password, position, "password"));

    auto host = parts.host;
    if (host.starts_with('[')) {
        if (!host.ends_with(']'))
            throw_invalid_url(position, "the host is missing a closing ]");
        host = host.substr(1, host.size() - 2);
    }
    if (host.empty())
        throw_invalid_url(position, "has no host");
    out.host = std::string(host);
    if (parts.host != parts.host_and_port) {
        const auto digits = parts.port;
        const auto [end, failed] = std::from_chars(digits.data(), digits.data() + digits.size(), out.port);
        if (failed != std::errc{} || end != digits.data() + digits.size() || out.port < 1 ||
            out.port > 65'535)
            throw_invalid_url(position, "the port must be a number from 1 to 65535");
    }
    return out;
}

} // namespace

std::vector<broker_address> parse_addresses(const base::secret& urls)
{
    std::vector<broker_address> out;
    std::string errors;
    std::string_view rest = urls.expose();
    for (std::size_t position = 1;; ++position) {
        const auto comma = rest.find(',');
        const auto url = base::trimmed(rest.substr(0, comma));
        try {
            if (url.empty())
                throw_invalid_url(position, "is empty");
            out.push_back(parse_address(url, position));
        }
        catch (const base::bad_configuration& wrong) {
            errors += (errors.empty() ? "" : "\n") + std::string(wrong.what());
        }
        if (comma == std::string_view::npos)
            break;
        rest.remove_prefix(comma + 1);
    }
    if (!errors.empty())
        throw base::bad_configuration(errors);
    return out;
}

} // namespace coursegate::amqp
