// Merges two accounts of one person, after a preview.
#pragma once

#include "handlers/boundary/boundary.hpp"
#include "handlers/boundary/visitor.hpp"

namespace coursegate::web_gateway {

// GET /admin/students/{id}/merge?from=…: what would happen; changes nothing.
async::task<http::response> merge_page(gateway& g, http::request& request, const visitor& who);
// POST /admin/students/{id}/merge
async::task<http::response> merge_form(gateway& g, http::request& request, const visitor& who);

// POST /v1/users/{id}/merge
async::task<http::response> merge_route(gateway& g, call& c);

} // namespace coursegate::web_gateway
