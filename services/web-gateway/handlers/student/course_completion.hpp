// The page of a course that the student has finished: name, date, a text to share, and what comes next.
//
// Stepik does not say when a lesson was passed before our first read, so the page then says "Completed on"
// with the date of that first sync.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /finished/{course_id}, and its fragment in the Mini App. Before the last lesson is passed, the page says how far
// the student is. Both throw `request_error` (course_not_found) for a course that is not the student's.
async::task<http::response> completion_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> app_completion_fragment(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
