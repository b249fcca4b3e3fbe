// The school's front page: its courses, and answers to the first questions.
#pragma once

#include "handlers/middleware/page_auth.hpp"

#include <string>

namespace coursegate::web_gateway {

// GET /
async::task<http::response> home_page(gateway& app, http::request& request);
// The front page for an anonymous visitor, with the product cards that the shop's daemon has rendered.
async::task<http::response> storefront_page(
    gateway& app, const http::request& request, const std::string& storefront_html);

} // namespace coursegate::web_gateway
