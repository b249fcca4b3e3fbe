// The roles API: staff can read roles, and admins assign them.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// GET /v1/roles
async::task<http::response> list_roles_route(gateway& app, api_call& call);
// GET /v1/users/{id}/roles
async::task<http::response> user_roles_route(gateway& app, api_call& call);
// PUT /v1/users/{id}/roles
async::task<http::response> assign_role_route(gateway& app, api_call& call);
// DELETE /v1/users/{id}/roles
async::task<http::response> remove_role_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
