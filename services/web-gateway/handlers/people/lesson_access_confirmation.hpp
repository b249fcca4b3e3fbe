// The confirmation before many lessons are unlocked or locked for a student: which lessons, and what will happen.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "handlers/people/student_account_permissions.hpp"

#include "coursegate/site/actor.hpp"

namespace coursegate::web_gateway {

// Shows the confirmation page; its form sends the same request, marked as confirmed. Throws `request_error`:
// user_not_found, course_not_found, lesson_not_found.
async::task<http::response> confirm_lesson_access_page(gateway& app, const visitor& viewer,
    const base::uuid& id, const lesson_access_input& params, const actor& by);

} // namespace coursegate::web_gateway
