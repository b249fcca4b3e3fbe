// Converts a handler's result or exception to an HTTP response.
#pragma once

#include "coursegate/http/server.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/visitor.hpp"

#include <functional>

namespace coursegate::site {

using response_factory = std::function<async::task<http::response>()>;

// For programs. `request_error` gives a 4xx: {"error": slug, "message": …, "field": …}. While the database or
// another dependency is down the status is 503: nothing was changed, or, if the connection broke during
// COMMIT, the outcome is unknown and the client retries with its Idempotency-Key. Reads get an ETag, and a
// 304 if the client already has that version; all other responses are marked no-store.
async::task<http::response> respond_with_json(http::request& request, response_factory make);

// For people, in a daemon whose pages web-gateway wraps in its layout: the same outcomes as page parts, in the reader's
// language. The response names the field of a refused form in refused_field_header.
async::task<http::response> respond_with_page(
    http::request& request, const pages& site_pages, const visitor& viewer, response_factory make);

// The status and the page for a request error.
struct error_view
{
    int status = 400;
    page_part page{};
};
error_view make_error_view(const request_error& error, const pages& site_pages, const reader& viewer);
// The same. If a form of the admin area was refused for one field, the page asks for that field again and carries
// the form's other fields along.
error_view make_error_view(
    const request_error& error, const pages& site_pages, const visitor& viewer, const http::request& request);

} // namespace coursegate::site
