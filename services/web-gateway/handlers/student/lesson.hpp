// A lesson's own page: its video if the lesson is unlocked, else the reason why it is not.
//
// While the page waits for a grant, it moves the grant to the front of the course's queue. Watching does the
// same for the student's pending Boomstream call.
#pragma once

#include "handlers/middleware/page_auth.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

struct viewed_student;

// GET /lessons/{id}, ?course= where several of the student's courses have it.
async::task<http::response> lesson_page(gateway& app, http::request& request, const visitor& viewer);
// GET /admin/students/{id}/view-as/{course_id}/{lesson_id}: the same page for staff, read-only.
async::task<http::response> lesson_as_student_page(
    gateway& app, http::request& request, const visitor& viewer);
// The page's data, for use in another layout: the lesson, or `courses` to choose from.
async::task<nlohmann::json> lesson_data(
    gateway& app, http::request& request, const visitor& viewer, const reader& page_reader);
// GET /v1/me/lessons/{id}, ?course=: the same with the whole explanation, for API clients.
async::task<http::response> own_lesson_route(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
