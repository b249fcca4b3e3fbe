// Merges two accounts of one person, after a preview.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "storage/accounts/merges.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// For the template part `merge_plan`, and the names of both accounts.
nlohmann::json merge_preview(const page_translator& tr, const merge_plan& plan);

// GET /admin/students/{id}/merge?from=…: what would happen; changes nothing.
async::task<http::response> merge_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/merge
async::task<http::response> merge_form(gateway& app, http::request& request, const visitor& viewer);

// POST /v1/users/{id}/merge
async::task<http::response> merge_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
