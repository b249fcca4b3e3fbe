#include "plain_cookies.hpp"

#include "coursegate/base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <vector>

namespace coursegate::http {
namespace {

constexpr std::string_view host_prefix = "__Host-";

std::vector<std::string_view> split_at_semicolons(std::string_view text)
{
    std::vector<std::string_view> out;
    while (!text.empty()) {
        const auto end = std::min(text.find(';'), text.size());
        out.push_back(base::trimmed(text.substr(0, end)));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return out;
}

std::string_view cookie_name(std::string_view cookie)
{
    return cookie.substr(0, cookie.find('='));
}

} // namespace

std::string to_plain_cookie(std::string_view set_cookie)
{
    if (set_cookie.starts_with(host_prefix))
        set_cookie.remove_prefix(host_prefix.size());
    auto attributes = split_at_semicolons(set_cookie);
    std::erase(attributes, "Secure");
    return fmt::to_string(fmt::join(attributes, "; "));
}

std::string with_prefixed_cookies(std::string_view header)
{
    const auto cookies = split_at_semicolons(header);
    std::set<std::string_view> names;
    for (const auto cookie : cookies)
        names.insert(cookie_name(cookie));
    std::vector<std::string> out;
    for (const auto cookie : cookies) {
        if (!cookie.starts_with(host_prefix))
            out.push_back(fmt::format("{0}; {1}{0}", cookie, host_prefix));
        else if (!names.contains(cookie_name(cookie).substr(host_prefix.size())))
            out.emplace_back(cookie);
    }
    return fmt::to_string(fmt::join(out, "; "));
}

} // namespace coursegate::http
