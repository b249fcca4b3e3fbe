// Pages for a person's API keys: list them with scopes and last use, create a key, revoke a key.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /profile/api-keys
async::task<http::response> api_keys_page(gateway& app, http::request& request, const visitor& viewer);

// POST /profile/api-keys: the new key appears only in this response.
async::task<http::response> create_api_key_form(gateway& app, http::request& request, const visitor& viewer);

// POST /profile/api-keys/revoke
async::task<http::response> revoke_api_key_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
