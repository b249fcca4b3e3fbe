// The results of the search box that every staff page has.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/search?q=: the first results of each kind. With `kind`, all of that kind.
async::task<http::response> search_page(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
