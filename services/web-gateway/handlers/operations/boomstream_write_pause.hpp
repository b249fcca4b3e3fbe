// The operators' switch that pauses all writes to Boomstream, for every course and daemon. Reads go on, and
// waiting work resumes in its order afterwards.
#pragma once

#include "handlers/middleware/api_auth.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// For the Health page: since when writes are paused, by whom and why, how much waits, and the switch for those who may
// use it.
nlohmann::json write_pause_json(db::transaction& tx, const page_translator& tr, const staff_rights& rights);

// POST /admin/problems/write-pause
async::task<http::response> write_pause_form(gateway& app, http::request& request, const visitor& viewer);

// GET /v1/boomstream/write-pause
async::task<http::response> write_pause_route(gateway& app, api_call& call);
// PUT /v1/boomstream/write-pause
async::task<http::response> set_write_pause_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
