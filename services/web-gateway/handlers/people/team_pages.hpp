// /admin/courses/{course_id}/team: the author invites people, confirms them, and changes or ends their permissions. A
// member sees only the member's own permissions there, and can leave.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

async::task<http::response> team_page(gateway& app, http::request& request, const visitor& viewer);

// POST …/team/invitations: shows the new link, once
async::task<http::response> team_invite_form(gateway& app, http::request& request, const visitor& viewer);
// POST …/team/invitations/{id}: `what` is confirm, which needs a fresh sign-in, or withdraw
async::task<http::response> review_team_invitation_form(
    gateway& app, http::request& request, const visitor& viewer);
// POST …/team/members/{id}: `what` is save, which needs a fresh sign-in, or remove
async::task<http::response> team_member_form(gateway& app, http::request& request, const visitor& viewer);
// POST …/team/leave
async::task<http::response> leave_team_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
