// Counting the visitors of a link without keeping anything about them.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/http/server.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::site {

// Distinguishes browsers from link previews, crawlers and scripts.
bool is_human_user_agent(std::string_view user_agent);

// Whether a person sees the response to a request that web-gateway has forwarded: it is not a HEAD, a prefetch or a
// bot's.
bool is_human_visit(const http::request& request);

// 24 bits that keep a visitor of `link` from counting twice. They differ from link to link, and hundreds of IPv4
// addresses share each value. nullopt unless is_human_visit().
std::optional<std::int32_t> visitor_mark(
    const base::keyring& keys, const std::string& link, const http::request& request);

// Normalizes a `?from=` tag to at most 32 lowercase Latin or Cyrillic letters, digits, "-" and "_". Other characters
// are dropped, so that a mistyped link still works.
std::string normalize_source_tag(std::string_view raw_tag);

} // namespace coursegate::site
