// Erasure of a user by an operator, for requests that did not come through "Delete account" on the site.
#pragma once

#include "handlers/middleware/api_auth.hpp"

namespace coursegate::web_gateway {

// DELETE /v1/users/{id}
async::task<http::response> erase_user_route(gateway& app, api_call& call);

} // namespace coursegate::web_gateway
