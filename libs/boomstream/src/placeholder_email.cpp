#include "coursegate/boomstream/placeholder_email.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/base/url.hpp"

#include <algorithm>
#include <array>

namespace coursegate::boomstream {

std::string placeholder_email_domain(std::string_view site_url)
{
    static constexpr std::array<std::string_view, 8> private_domains{
        "example", "home", "internal", "invalid", "lan", "local", "localhost", "test"};
    const auto host = base::to_lower(base::split_url(site_url).host);
    const auto dot = host.rfind('.');
    const auto top_level = dot == std::string::npos ? std::string() : host.substr(dot + 1);
    // An IP address has no letter there, and an international name is usable only in its "xn--" form.
    const bool is_public =
        !top_level.empty() && top_level.front() >= 'a' && top_level.front() <= 'z' &&
        host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == std::string::npos &&
        std::ranges::count(private_domains, std::string_view(top_level)) == 0;
    return is_public ? host : std::string(default_placeholder_domain);
}

} // namespace coursegate::boomstream
