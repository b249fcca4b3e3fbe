// The contact that students get when they are told to write to the author of their course.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /admin/courses/{course_id}/contact
async::task<http::response> author_contact_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
