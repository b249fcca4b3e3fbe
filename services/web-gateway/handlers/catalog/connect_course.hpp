// An author enters a course's keys, which are checked before they are stored.
//
// Assistants can read the gradebook too, so connecting a course needs Stepik's `manage_permissions`. A course
// that is already connected is never taken over that way.
#pragma once

#include "handlers/catalog/credential_checks.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /admin/courses/connect?course=: a new course, or new keys for an existing one
async::task<http::response> connect_course_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/courses/connect: checks the keys at once, and saves them if nothing is wrong. An author of any
// course becomes the author of a course that nobody has here, if Stepik says that the keys manage it.
async::task<http::response> connect_course_form(gateway& app, http::request& request, const visitor& viewer);

// Checks the keys that the course would have with these settings, at the providers that the settings name, or at both
// if they name none. Throws `request_error` (missing_field) if there are too few keys to check.
async::task<credential_check> verify_course_settings(gateway& app, const course_settings& desired);

} // namespace coursegate::web_gateway
