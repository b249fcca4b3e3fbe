// The profile as a JSON API for the person's own programs. Deleting the account, creating keys, linking
// external accounts and setting a password are possible only on the pages: a stolen key must not lead to more
// access.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET, PATCH /v1/me
async::task<http::response> my_account_route(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> update_my_account_route(
    gateway& app, http::request& request, const visitor& viewer);
// GET, DELETE /v1/me/sessions: lists the person's sessions, or ends them all.
async::task<http::response> my_sessions_route(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> end_my_sessions_route(
    gateway& app, http::request& request, const visitor& viewer);
// DELETE /v1/me/sessions/{id}
async::task<http::response> end_my_session_route(gateway& app, http::request& request, const visitor& viewer);
// DELETE /v1/me/api-keys/{id}
async::task<http::response> revoke_my_api_key_route(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
