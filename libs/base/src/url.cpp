#include "coursegate/base/url.hpp"

#include <tuple>
#include <utility>

namespace coursegate::base {
namespace {

// The text before and after the separator at `position`, which may be npos.
std::pair<std::string_view, std::string_view> split_around(std::string_view text, std::size_t position)
{
    return {text.substr(0, position), text.substr(position == text.npos ? text.size() : position + 1)};
}

// `end` is where the fragment begins, or npos.
url_parts split_url_up_to(std::string_view url, std::size_t end)
{
    url_parts out;
    const auto text = url.substr(0, end);
    std::size_t begin = 0;
    if (const auto colon = text.find("://"); colon < text.find_first_of("/?")) {
        out.scheme = text.substr(0, colon);
        begin = colon + 3;
    }
    out.root = text.substr(0, text.find_first_of("/?", begin));
    out.rest = url.substr(out.root.size());
    const auto target = text.substr(out.root.size());
    std::tie(out.path, out.query) = split_around(target, target.find('?'));

    out.host_and_port = out.authority = out.root.substr(begin);
    if (const auto at = out.authority.rfind('@'); at != url.npos) {
        const auto login = out.authority.substr(0, at);
        std::tie(out.user, out.password) = split_around(login, login.find(':'));
        out.host_and_port.remove_prefix(at + 1);
    }
    const auto bracket = out.host_and_port.starts_with('[') ? out.host_and_port.find(']') : 0;
    std::tie(out.host, out.port) = split_around(out.host_and_port, out.host_and_port.find(':', bracket));
    return out;
}

} // namespace

url_parts split_url(std::string_view url)
{
    return split_url_up_to(url, url.find('#'));
}

url_parts split_connection_url(std::string_view url)
{
    return split_url_up_to(url, url.npos);
}

bool has_loopback_host(std::string_view url)
{
    const auto host = split_url(url).host;
    const bool is_ipv4 = host.find_first_not_of("0123456789.") == host.npos;
    return host == "localhost" || host == "[::1]" || (is_ipv4 && host.starts_with("127."));
}

} // namespace coursegate::base
