// Plays a lesson's videos for the staff (decision 113).
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/courses/{course_id}/lessons/{lesson_id}/preview: shows the players. It creates nothing.
async::task<http::response> video_preview_page(gateway& g, http::request& request, const visitor& who);
// POST to the same path: asks for the access codes.
async::task<http::response> video_preview_form(gateway& g, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
