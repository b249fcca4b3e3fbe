// Shows dead letters in plain words, grouped by cause; previews a redrive, runs it, and shows the result for each
// message. Ops and admins see all dead letters, authors those about their courses.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET, POST /admin/problems/dead-letters
async::task<http::response> dead_letters_page(gateway& g, http::request& request, const visitor& who);
async::task<http::response> dead_letters_form(gateway& g, http::request& request, const visitor& who);
// GET /admin/problems/redrives/{redrive_id}
async::task<http::response> redrive_page(gateway& g, http::request& request, const visitor& who);

// GET /v1/dead-letters
async::task<http::response> list_dead_letters_route(gateway& g, api_call& c);
// GET, POST /v1/dead-letters/{queue}
async::task<http::response> preview_dead_letters_route(gateway& g, api_call& c);
async::task<http::response> redrive_route(gateway& g, api_call& c);
// GET /v1/redrives/{redrive_id}
async::task<http::response> redrive_result_route(gateway& g, api_call& c);

} // namespace coursegate::web_gateway
