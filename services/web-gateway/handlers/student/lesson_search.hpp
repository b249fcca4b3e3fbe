// Finds the lessons of a student's courses by title.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /lessons?q=, and its fragment for the Mini App
async::task<http::response> lesson_search_page(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
