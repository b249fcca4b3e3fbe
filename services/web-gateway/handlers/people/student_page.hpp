// /admin/students/{id}: everything about one contact, and what staff can change: notes, lessons, code, account,
// roles. The permissions are in student_account_permissions.hpp.
#pragma once

#include "handlers/middleware/page_auth.hpp"

#include "coursegate/site/idempotency.hpp"

#include <string>

namespace coursegate::web_gateway {

struct created_user;
struct user;

std::string full_name(const user& account); // the email if there is no name

// access_code_response builds the stored (encrypted) response of a form that made a code: the user's ID, and the code
// if we generated it. render_access_code_page shows that code once; without a code it redirects to the student's page.
stored_response access_code_response(const created_user& created);
http::response render_access_code_page(gateway& app, const visitor& viewer, const stored_response& stored);

// GET /admin/students/{id}
async::task<http::response> student_page(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/notes
async::task<http::response> add_note_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/notes/{note_id}/delete
async::task<http::response> delete_note_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/lessons: unlocks or locks the selected ones
async::task<http::response> student_lessons_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/rotate-code: a new code, shown once
async::task<http::response> reset_access_code_form(
    gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/access-expiry: sets or removes the student's access expiry
async::task<http::response> student_expiry_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/account
async::task<http::response> student_account_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/roles: gives or takes away a role; for admins
async::task<http::response> student_roles_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/stepik: searches Stepik for the student's email, with the keys of a course
async::task<http::response> find_on_stepik_form(gateway& app, http::request& request, const visitor& viewer);
// POST /admin/students/{id}/view-as: the student's dashboard, read-only
async::task<http::response> view_as_student_page(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
