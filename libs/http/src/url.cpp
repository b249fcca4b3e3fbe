#include "url.hpp"

#include "text.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/base/url.hpp"
#include "coursegate/http/client.hpp"

#include <algorithm>
#include <charconv>

namespace coursegate::http {

namespace {

base::error invalid_url_error(std::string problem)
{
    return base::fail(errc::bad_url, "invalid URL: " + problem);
}

} // namespace

std::string url::authority() const
{
    const auto name = host.contains(':') ? "[" + host + "]" : host;
    return is_default_port() ? name : name + ":" + port;
}

std::string url::origin() const
{
    return std::string(scheme()) + "://" + host + ":" + port;
}

base::result<url> parse_url(std::string_view text)
{
    // The URL itself is not repeated in the detail: its query may hold a key.
    if (!std::all_of(text.begin(), text.end(), [](unsigned char c) { return c > 32 && c < 127; }))
        return invalid_url_error("contains a character that must be percent-encoded");
    url out;
    const auto parts = base::split_url(text);
    out.is_tls = equals_ignore_case(parts.scheme, "https");
    if (!out.is_tls && !equals_ignore_case(parts.scheme, "http"))
        return invalid_url_error("scheme must be http:// or https://");
    const auto target = parts.rest.substr(0, parts.rest.find('#'));
    out.target = (parts.path.empty() ? "/" : "") + std::string(target);

    if (parts.authority != parts.host_and_port)
        return invalid_url_error("must not contain a user name");
    const bool has_brackets = parts.host.starts_with('[') && parts.host.ends_with(']');
    out.host = has_brackets ? parts.host.substr(1, parts.host.size() - 2) : parts.host;
    const auto port = parts.port;
    if (out.host.empty() || out.host.size() > 253 ||
        !std::all_of(out.host.begin(), out.host.end(),
            [](unsigned char c) { return std::isalnum(c) || c == '.' || c == '-' || c == '_' || c == ':'; }))
        return invalid_url_error("no host name");
    out.host = base::to_lower(out.host);
    if (port.empty())
        out.port = out.is_tls ? "443" : "80";
    else {
        unsigned number = 0;
        const auto [last, ec] = std::from_chars(port.data(), port.data() + port.size(), number);
        if (ec != std::errc{} || last != port.data() + port.size() || number == 0 || number > 65535)
            return invalid_url_error("invalid port");
        out.port = std::to_string(number);
    }
    return out;
}

base::result<url> resolve_redirect_url(const url& from, std::string_view location)
{
    location = base::trimmed(location);
    const auto mark = location.find_first_of(":/?#");
    if (mark != std::string_view::npos && location[mark] == ':')
        return parse_url(location);
    const auto base = std::string(from.scheme()) + ":";
    if (location.substr(0, 2) == "//")
        return parse_url(base + std::string(location));
    const auto root = base + "//" + from.authority();
    if (!location.empty() && location.front() == '/')
        return parse_url(root + std::string(location));
    const auto path = from.target.substr(0, from.target.find('?'));
    if (location.empty() || location.front() == '#')
        return parse_url(root + from.target);
    if (location.front() == '?')
        return parse_url(root + path + std::string(location));
    return parse_url(root + path.substr(0, path.rfind('/') + 1) + std::string(location));
}

} // namespace coursegate::http
