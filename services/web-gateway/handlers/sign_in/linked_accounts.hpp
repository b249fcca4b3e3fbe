// /profile/identities: lists a person's linked accounts, and unlinks one. Linking needs a round trip to the
// provider: oauth_sign_in.hpp.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

async::task<http::response> linked_accounts_page(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> unlink_identity_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
