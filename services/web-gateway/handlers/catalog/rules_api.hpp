// The access rules API.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// PUT /v1/courses/{course_id}/rules
async::task<http::response> put_rule_route(gateway& app, api_call& call);
// DELETE /v1/courses/{course_id}/rules
async::task<http::response> remove_rule_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
