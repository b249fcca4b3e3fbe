#include "domain/sign_in/session.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_next_length = 1000;
constexpr std::size_t max_user_agent_length = 200;

bool is_printable(char c)
{
    return c > 0x20 && c < 0x7F;
}

// The text in the header, and the name to show.
using user_agent_pattern = std::pair<std::string_view, std::string_view>;

// The first match wins: most browsers also claim to be Chrome and Safari, and phones also claim to be
// computers.
constexpr std::array<user_agent_pattern, 12> browsers{{{"YaBrowser/", "Yandex Browser"}, {"Edg", "Edge"},
    {"OPR/", "Opera"}, {"SamsungBrowser/", "Samsung Internet"}, {"MiuiBrowser/", "Mi Browser"},
    {"Vivaldi/", "Vivaldi"}, {"Firefox/", "Firefox"}, {"FxiOS/", "Firefox"}, {"CriOS/", "Chrome"},
    {"Chromium/", "Chromium"}, {"Chrome/", "Chrome"}, {"Safari/", "Safari"}}};
constexpr std::array<user_agent_pattern, 7> systems{
    {{"iPhone", "iPhone"}, {"iPad", "iPad"}, {"Android", "Android"}, {"Windows", "Windows"},
        {"Mac OS X", "macOS"}, {"CrOS", "ChromeOS"}, {"Linux", "Linux"}}};

template <std::size_t N>
std::string_view first_matching_name(const std::array<user_agent_pattern, N>& all, std::string_view text)
{
    const auto found = std::find_if(
        all.begin(), all.end(), [&](const user_agent_pattern& n) { return text.find(n.first) != text.npos; });
    return found == all.end() ? std::string_view() : found->second;
}

} // namespace

bool should_touch_session(base::time_point last_seen, base::time_point now)
{
    return now - last_seen >= session_touch_interval;
}

bool is_well_formed_token(std::string_view text)
{
    const auto fits = [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); };
    return text.size() == 64 && std::all_of(text.begin(), text.end(), fits);
}

std::string truncate_user_agent(std::string_view header)
{
    std::string out;
    for (const char c : header.substr(0, max_user_agent_length))
        out += c == ' ' || is_printable(c) ? c : '?';
    return out;
}

std::string browser_display_name(std::string_view user_agent)
{
    const auto browser = first_matching_name(browsers, user_agent);
    const auto system = first_matching_name(systems, user_agent);
    if (browser.empty())
        return std::string(user_agent);
    return std::string(browser) + (system.empty() ? "" : ", ") + std::string(system);
}

std::string safe_redirect_path(std::string_view next)
{
    const auto path = next.substr(0, next.find_first_of("?#"));
    const bool is_local_path = !next.empty() && next.size() <= max_next_length && next.front() == '/' &&
                               path.find("//") == path.npos && next.find('\\') == next.npos &&
                               std::all_of(next.begin(), next.end(), is_printable);
    return std::string(is_local_path ? next : default_redirect_path);
}

std::optional<std::string> find_cookie(std::string_view header, std::string_view name)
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

std::string format_set_cookie(std::string_view name, std::string_view value, std::chrono::seconds max_age)
{
    return std::string(name) + "=" + std::string(value) +
           "; Path=/; Max-Age=" + std::to_string(max_age.count()) + "; HttpOnly; Secure; SameSite=Lax";
}

std::string format_expired_cookie(std::string_view name)
{
    return format_set_cookie(name, "", std::chrono::seconds(0));
}

} // namespace coursegate::web_gateway
