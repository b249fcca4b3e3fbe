// The pages that are open to anybody, and what all pages share.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/site/pages.hpp"

namespace coursegate::web_gateway {

// GET /assets/{file}
async::task<http::response> asset_route(gateway& app, http::request& request);
// GET /openapi.yaml: the merged API description of all daemons.
async::task<http::response> api_description_route(gateway& app, http::request& request);
// POST /language: stores an anonymous visitor's choice in the cookie `lang`.
async::task<http::response> language_route(gateway& app, http::request& request);

// Compresses `response` with gzip if the browser accepts it: the list of a course's lessons gets eight times
// smaller. Do not use it for a response that echoes request input beside a secret: an eavesdropper could
// guess the secret from the lengths of many such responses.
http::response gzip_if_accepted(const http::request& request, http::response response);

// True if a browser asks for a page, and no program for JSON.
bool accepts_html(const http::request& request);

// For http::server_settings::render_server_error: turns the server's own error response to a browser into a page in
// the reader's language. Responses below /v1 stay unchanged; legacy_errors.hpp formats those below /api.
void render_server_error(const pages& site, const http::request& request, http::response& response);

// Where to go after a form: `path` when it leads to a page of this site, else "/".
std::string safe_local_path(std::string path);

} // namespace coursegate::web_gateway
