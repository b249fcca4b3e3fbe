// A course's Settings tab. The whole team sees the sync status; each other card needs its own permission.
#pragma once

#include "handlers/middleware/page_auth.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

// GET /admin/courses/{course_id}/settings
async::task<http::response> course_settings_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/courses/{course_id}: title, sweep interval, access expiry, paused or not. For an earlier end it first
// shows how many people would lose videos.
async::task<http::response> course_settings_form(gateway& app, http::request& request, const visitor& viewer);

std::string course_settings_path(std::int64_t course_id);

// The data of the template course_settings.
async::task<nlohmann::json> course_settings_json(gateway& app, const visitor& viewer, std::int64_t course_id);
// The tab with the reason why one of its forms was rejected.
async::task<http::response> render_course_settings(
    gateway& app, const visitor& viewer, std::int64_t course_id, std::string error_text);

} // namespace coursegate::web_gateway
