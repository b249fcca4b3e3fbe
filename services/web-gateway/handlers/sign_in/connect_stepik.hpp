// Asks a student to connect Stepik, for courses whose gradebook the author can't read.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /connect/stepik?next=: redirects to `next` if the student is connected already, or no course needs it.
async::task<http::response> connect_stepik_page(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
