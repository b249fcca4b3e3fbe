// The link that a buyer submits: validated per platform, and normalized whatever extras were copied with it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::fulfilment {

enum class link_type
{
    telegram,
    youtube,
    instagram,
    tiktok,
    github,
    any, // any http URL
};

// "t.me", "youtube", …: as the database and the API have them.
std::string_view to_string(link_type type);
std::optional<link_type> parse_link_type(std::string_view name);
// Throws `request_error` naming `field`.
link_type validate_link_type(std::string_view name, const std::string& field);
const std::vector<link_type>& all_link_types();

// Returns the normalized link: "https://t.me/coursegate/15". Accepts what people copy: with or without https, from the
// mobile site, with tracking parameters, "@coursegate" for Telegram. Throws `request_error` naming `field`, with
// examples of what is allowed.
std::string validate_link(
    std::string_view text, const std::vector<link_type>& allowed, const std::string& field);

// "t.me/channel/15, github.com/name/project"
std::string link_examples(const std::vector<link_type>& allowed);

// By the link's host: "telegram", "instagram", "tiktok", "youtube", else "other".
std::string_view platform_of(std::string_view address);

} // namespace coursegate::fulfilment
