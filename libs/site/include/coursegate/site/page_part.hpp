// A daemon's response for a page: the page without its layout. web-gateway adds navigation, brand and
// Content-Security-Policy; the Mini App gets the same part.
#pragma once

#include "coursegate/http/server.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

inline constexpr std::string_view part_type = "application/vnd.coursegate.part+json";

struct page_part
{
    std::string title;    // plain text; empty: none
    std::string body;     // HTML, inserted into the page unescaped
    bool is_wide = false; // a page of the admin area, with that area's navigation
    // Modules that the page loads, as pages::asset_path() names them: "/assets/<hash>.exam.js".
    std::vector<std::string> scripts{};
    std::string summary{};    // plain text for the preview of a link (Open Graph); empty: no preview
    bool is_unlisted = false; // not for search engines
    std::string image{};      // the absolute URL of the preview's image; empty: none
};

// {"title": …, "body": …, "wide": true, "scripts": […], "summary": …, "unlisted": true, "picture": …}, as part_type.
http::response to_response(const page_part& part, int status = 200);

// Returns nullopt if `json` is not a part.
std::optional<page_part> parse_page_part(std::string_view json);

} // namespace coursegate::site
