// Offers a course to a new author, or cancels the offer. Each request is one transaction.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /admin/courses/{course_id}/transfer
async::task<http::response> transfer_offer_form(gateway& app, http::request& request, const visitor& viewer);
// GET /v1/courses/{course_id}/transfer
async::task<http::response> transfer_route(gateway& app, api_call& call);
// PUT, DELETE /v1/courses/{course_id}/transfer
async::task<http::response> change_transfer_route(gateway& app, api_call& call);

// What the Settings tab shows about the transfer.
nlohmann::json transfer_card_json(
    db::transaction& tx, const gateway& app, const visitor& viewer, std::int64_t course_id);

} // namespace coursegate::web_gateway
