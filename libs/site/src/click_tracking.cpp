#include "coursegate/site/click_tracking.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/http/address_networks.hpp"
#include "coursegate/input/text_cleanup.hpp"

#include <algorithm>
#include <array>

namespace coursegate::site {
namespace {

// web-gateway leaves the header out for a HEAD and for a prefetch.
std::string browser_of(const http::request& request)
{
    return request.headers.get("Coursegate-Browser").value_or("");
}

} // namespace

bool is_human_user_agent(std::string_view user_agent)
{
    // Crawlers name their home page or email. "bot" alone would also match the phones of Cubot.
    constexpr std::array<std::string_view, 13> signs{"bot/", "bot;", "bot)", "bot-", "compatible;", "http",
        "@", "crawl", "spider", "preview", "headless", "vkshare", "externalhit"};
    const auto agent = base::to_lower(std::string(user_agent));
    return (agent.starts_with("mozilla/") || agent.starts_with("opera/")) &&
           std::ranges::none_of(signs, [&](std::string_view sign) { return agent.find(sign) != agent.npos; });
}

bool is_human_visit(const http::request& request)
{
    return is_human_user_agent(browser_of(request));
}

// Phones share IP addresses, so the User-Agent also distinguishes visitors. It only selects one of eight hashes, so a
// script that varies it gets eight marks.
std::optional<std::int32_t> visitor_mark(
    const base::keyring& keys, const std::string& link, const http::request& request)
{
    if (!is_human_visit(request))
        return std::nullopt;
    const auto byte = [](char c) { return static_cast<std::int32_t>(static_cast<unsigned char>(c)); };
    const auto ordinal = std::to_string(byte(base::sha256(browser_of(request))[0]) % 8);
    const auto hash = keys.hmac(
        "click", link + " " + http::networks_of(request.remote_address).back().name + " " + ordinal);
    return byte(hash[0]) * 65536 + byte(hash[1]) * 256 + byte(hash[2]);
}

std::string normalize_source_tag(std::string_view raw_tag)
{
    const auto text = input::fold_for_comparison(raw_tag);
    std::string out;
    for (std::size_t i = 0, kept = 0; i < text.size() && kept < 32; ++i) {
        const auto byte = static_cast<unsigned char>(text[i]);
        const bool is_cyrillic = byte >= 0xD0 && byte <= 0xD2 && (text[i + 1] & 0xC0) == 0x80; // two bytes
        const bool is_joint = (byte == '-' || byte == '_') && kept > 0;
        if (is_cyrillic || is_joint || (byte >= 'a' && byte <= 'z') || (byte >= '0' && byte <= '9')) {
            out.append(text, i, is_cyrillic ? 2 : 1);
            ++kept;
        }
    }
    return out;
}

} // namespace coursegate::site
