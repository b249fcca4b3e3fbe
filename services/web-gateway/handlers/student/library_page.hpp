// Everything that a person owns or has achieved.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /library and GET /app/parts/library
async::task<http::response> library_page(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
