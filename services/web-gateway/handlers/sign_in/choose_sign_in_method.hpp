// /profile/sign-in-methods: a person who signed in with the access code, or by an author's link, chooses a sign-in method of
// their own.
#pragma once

#include "handlers/middleware/page_auth.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

// The path of that page, which then redirects to `next`.
std::string permanent_method_path(const std::string& next);

// A session is delegated if an author's code or link began it. Call this before creating something that would outlive
// it, such as an API key or a second factor. Returns a redirect to that page, which leads back to `next`. Nothing if
// the session is the owner's own.
async::task<std::optional<http::response>> redirect_if_delegated_session(
    gateway& app, const visitor& viewer, std::string next);

async::task<http::response> permanent_method_page(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
