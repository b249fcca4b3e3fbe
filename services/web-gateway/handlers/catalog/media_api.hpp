// The API for attaching videos to lessons.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// PUT /v1/courses/{course_id}/lessons/{lesson_id}/media
async::task<http::response> put_lesson_media_route(gateway& app, api_call& call);
// GET /v1/courses/{course_id}/media
async::task<http::response> media_route(gateway& app, api_call& call);
// POST /v1/courses/{course_id}/media
async::task<http::response> put_many_media_route(gateway& app, api_call& call);
// PUT /v1/courses/{course_id}/media
async::task<http::response> replace_media_route(gateway& app, api_call& call);
// PUT /v1/courses/{course_id}/subscriptions/{code}
async::task<http::response> put_subscription_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
