#include "domain/sign_in/session.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t longest_next = 1000;
constexpr std::size_t longest_user_agent = 200;

bool is_printable(char c)
{
    return c > 0x20 && c < 0x7F;
}

using names = std::pair<std::string_view, std::string_view>; // the text in the header, and the name to show

// The first match wins: most browsers also claim to be Chrome and Safari, and phones also claim to be
// computers.
constexpr std::array<names, 12> browsers{{{"YaBrowser/", "Yandex Browser"}, {"Edg", "Edge"},
    {"OPR/", "Opera"}, {"SamsungBrowser/", "Samsung Internet"}, {"MiuiBrowser/", "Mi Browser"},
    {"Vivaldi/", "Vivaldi"}, {"Firefox/", "Firefox"}, {"FxiOS/", "Firefox"}, {"CriOS/", "Chrome"},
    {"Chromium/", "Chromium"}, {"Chrome/", "Chrome"}, {"Safari/", "Safari"}}};
constexpr std::array<names, 7> systems{{{"iPhone", "iPhone"}, {"iPad", "iPad"}, {"Android", "Android"},
    {"Windows", "Windows"}, {"Mac OS X", "macOS"}, {"CrOS", "ChromeOS"}, {"Linux", "Linux"}}};

template <std::size_t N>
std::string_view first_in(const std::array<names, N>& all, std::string_view text)
{
    const auto found =
        std::find_if(all.begin(), all.end(), [&](const names& n) { return text.find(n.first) != text.npos; });
    return found == all.end() ? std::string_view() : found->second;
}

} // namespace

bool is_worth_noting(base::time_point last_seen, base::time_point now)
{
    return now - last_seen >= session_seen_every;
}

bool is_token(std::string_view text)
{
    const auto fits = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); };
    return text.size() == 64 && std::all_of(text.begin(), text.end(), fits);
}

std::string shortened_user_agent(std::string_view header)
{
    std::string out;
    for (const char c : header.substr(0, longest_user_agent))
        out += c == ' ' || is_printable(c) ? c : '?';
    return out;
}

std::string name_of_browser(std::string_view user_agent)
{
    const auto browser = first_in(browsers, user_agent);
    const auto system = first_in(systems, user_agent);
    if (browser.empty())
        return std::string(user_agent);
    return std::string(browser) + (system.empty() ? "" : ", ") + std::string(system);
}

std::string safe_next(std::string_view next)
{
    const auto path = next.substr(0, next.find_first_of("?#"));
    const bool is_ours = !next.empty() && next.size() <= longest_next && next.front() == '/' &&
                         path.find("//") == path.npos && next.find('\\') == next.npos &&
                         std::all_of(next.begin(), next.end(), is_printable);
    return std::string(is_ours ? next : home);
}

std::optional<std::string> cookie_of(std::string_view header, std::string_view name)
{
    std::optional<std::string> out;
    while (!header.empty()) {
        const auto end = header.find(';');
        const auto pair = header.substr(0, end);
        header = end == header.npos ? std::string_view{} : header.substr(end + 1);
        const auto equals = pair.find('=');
        if (equals == pair.npos || base::trimmed(pair.substr(0, equals)) != name)
            continue;
        const auto value = base::trimmed(pair.substr(equals + 1));
        if (out && *out != value)
            return std::nullopt;
        out = std::string(value);
    }
    return out;
}

std::string set_cookie(std::string_view name, std::string_view value, std::chrono::seconds max_age)
{
    return std::string(name) + "=" + std::string(value) +
           "; Path=/; Max-Age=" + std::to_string(max_age.count()) + "; HttpOnly; Secure; SameSite=Lax";
}

std::string clear_cookie(std::string_view name)
{
    return set_cookie(name, "", std::chrono::seconds(0));
}

} // namespace coursegate::web_gateway
