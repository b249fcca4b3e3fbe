// The link that a buyer submits: validated per platform, and normalized whatever extras were copied with it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::fulfilment {

enum class address_kind
{
    telegram,
    youtube,
    instagram,
    tiktok,
    github,
    any, // every http address
};

// "t.me", "youtube", …: as the database and the API have them.
std::string_view to_string(address_kind k);
std::optional<address_kind> find_address_kind(std::string_view word);
const std::vector<address_kind>& all_address_kinds();

// Returns the normalized link: "https://t.me/coursegate/15". Accepts what people copy: with or without https,
// from the mobile site, with tracking parameters, "@coursegate" for Telegram. Throws `refused` naming
// `field`, with examples of what is allowed.
std::string checked_address(
    std::string_view text, const std::vector<address_kind>& allowed, const std::string& field);

// "t.me/channel/15, github.com/name/project"
std::string address_examples(const std::vector<address_kind>& allowed);

// By the link's host: "telegram", "instagram", "tiktok", "youtube", else "other".
std::string_view platform_of(std::string_view address);

} // namespace coursegate::fulfilment
