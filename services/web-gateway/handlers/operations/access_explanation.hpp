// Explains why a lesson is locked or unlocked for a student.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// GET /v1/access-explanation
async::task<http::response> explain_access_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
