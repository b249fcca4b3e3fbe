// The team invitation page. Opening it does not consume the invitation, because messengers open links too.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// is_invitation_page() (sign_in/sign_up.hpp) recognizes this path, so a person without an account gets one by signing
// in.
std::string team_invitation_path(const std::string& token);

// 404 for a link that is unknown, too old, withdrawn, or accepted by somebody else.
async::task<http::response> team_invitation_page(gateway& app, http::request& request, const visitor& viewer);
// A user who signed in with an author's code or link must first add their own sign-in method.
async::task<http::response> accept_team_invitation_form(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
