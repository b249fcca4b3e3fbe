// Changes all videos of a course at once (video_editors.hpp changes one lesson's): takes a pasted table,
// previews the changes before saving, and compares the codes with what Boomstream lists.
#pragma once

#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /admin/courses/{course_id}/media: takes a table, pasted or as a file. step=look shows the difference,
// step=save replaces the whole map, step=add removes nothing.
async::task<http::response> media_import_form(gateway& app, http::request& request, const visitor& viewer);
// What the table would change; the page that media_import_form shows first.
async::task<http::response> preview_media_changes(
    gateway& app, const visitor& viewer, std::int64_t course_id, std::string text);
// GET /admin/courses/{course_id}/media/csv: every lesson, to be filled in and uploaded again
async::task<http::response> media_csv(gateway& app, http::request& request, const visitor& viewer);

// ---- For API clients ----

// GET /v1/courses/{course_id}/videos
async::task<http::response> list_project_videos_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
