// The course team API. An API key can list, invite and remove, but cannot grant permissions: a stolen key must not
// make the thief a member.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// GET /v1/courses/{course_id}/team
async::task<http::response> team_route(gateway& app, api_call& call);
// POST /v1/courses/{course_id}/team/invitations
async::task<http::response> team_invite_route(gateway& app, api_call& call);
// DELETE /v1/courses/{course_id}/team/invitations/{id}
async::task<http::response> revoke_team_invitation_route(gateway& app, api_call& call);
// PUT /v1/courses/{course_id}/team/members/{id}: for the admin token
async::task<http::response> put_member_route(gateway& app, api_call& call);
// DELETE /v1/courses/{course_id}/team/members/{id}
async::task<http::response> remove_member_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
