// Shows dead letters in plain words, grouped by cause; previews a redrive, runs it, and shows the result for each
// message. Ops and admins see all dead letters, authors those about their courses.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET, POST /admin/problems/dead-letters
async::task<http::response> dead_letters_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> dead_letters_form(gateway& app, http::request& request, const visitor& viewer);
// GET /admin/problems/redrives/{redrive_id}
async::task<http::response> redrive_page(gateway& app, http::request& request, const visitor& viewer);

// GET /v1/dead-letters
async::task<http::response> list_dead_letters_route(gateway& app, api_call& call);
// GET, POST /v1/dead-letters/{queue}
async::task<http::response> preview_dead_letters_route(gateway& app, api_call& call);
async::task<http::response> redrive_route(gateway& app, api_call& call);
// GET /v1/redrives/{redrive_id}
async::task<http::response> redrive_result_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
