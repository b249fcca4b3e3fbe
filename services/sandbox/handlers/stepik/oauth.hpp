// Signing in at stepik.org: applications and people.
#pragma once

#include "domain/simulation/world.hpp"
#include "handlers/middleware/fault_injector.hpp"

namespace coursegate::sandbox {

// GET, POST /oauth2/authorize/: the consent page.
http::response authorize_at_stepik(world& state, const http::request& request, response_info& info);
// POST /oauth2/token/: client_credentials and authorization_code, with HTTP Basic or form fields.
http::response issue_stepik_token(world& state, const http::request& request, response_info& info);

} // namespace coursegate::sandbox
