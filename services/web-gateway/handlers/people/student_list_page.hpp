// /admin/students: lists any audience, and creates accounts for new people.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET, POST /admin/students
async::task<http::response> students_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> create_student_form(gateway& app, http::request& request, const visitor& viewer);

// Recomputes who is stuck, is inactive or has no account in each course. Runs every minute. After a crash in the
// middle, the earlier results stay.
async::task<void> refresh_student_segments(gateway& app);

} // namespace coursegate::web_gateway
