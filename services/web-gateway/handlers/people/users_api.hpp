// The users API: search, create, update, lesson access and timeline.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// POST /v1/users
async::task<http::response> create_user_route(gateway& app, api_call& call);
// GET /v1/users
async::task<http::response> list_users_route(gateway& app, api_call& call);
// GET /v1/users/{id}
async::task<http::response> get_user_route(gateway& app, api_call& call);
// PATCH /v1/users/{id}
async::task<http::response> update_user_route(gateway& app, api_call& call);
// POST /v1/users/{id}/rotate-code
async::task<http::response> rotate_access_code_route(gateway& app, api_call& call);
// GET /v1/users/{id}/lessons
async::task<http::response> user_lessons_route(gateway& app, api_call& call);
// POST /v1/users/{id}/lessons
async::task<http::response> request_lesson_access_route(gateway& app, api_call& call);
// POST /v1/undo/{id}
async::task<http::response> undo_route(gateway& app, api_call& call);
// GET /v1/users/{id}/timeline
async::task<http::response> user_timeline_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
