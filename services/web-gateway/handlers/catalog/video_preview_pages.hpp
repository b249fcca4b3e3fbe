// Plays a lesson's videos for the staff (decision 113).
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/courses/{course_id}/lessons/{lesson_id}/preview: shows the players. It creates nothing.
async::task<http::response> video_preview_page(gateway& app, http::request& request, const visitor& viewer);
// POST to the same path: asks for the access codes.
async::task<http::response> video_preview_form(gateway& app, http::request& request, const visitor& viewer);

// GET and POST /admin/courses/{course_id}/preview: the same for a lesson whose video does not start for students, or
// else for the first video. Both redirect to that lesson's page, or to the course if it has no videos.
async::task<http::response> course_preview_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> course_preview_form(gateway& app, http::request& request, const visitor& viewer);

// POST /admin/courses/{course_id}/lessons/{lesson_id}/playback: the preview plays. `confirmed_by` is "player" if the player has
// reported that, and "author" if only a person has seen it. Sending it twice changes nothing more.
async::task<http::response> confirm_playback_form(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
