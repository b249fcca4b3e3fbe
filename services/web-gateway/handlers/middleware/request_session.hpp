// A request that carries a session token. Pages, the Mini App and a person's own JSON API share this code.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/accounts/sessions.hpp"

#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct request_session
{
    visitor viewer;
    std::string token;
    bool needs_touch = false; // the session is seen for the first time in a while, so this use must be stored
};

// A token that scripts can read (the Mini App's) is not accepted where a cookie is required.
enum class token_source
{
    cookie,
    header,
};

// Returns nothing without a live session. Throws base::dependency_down.
async::task<std::optional<request_session>> authenticate_session(
    gateway& app, std::optional<std::string> token, token_source source = token_source::cookie);

visitor viewer_of(authenticated_user account);
request_session to_request_session(const gateway& app, active_session session, const std::string& token);

bool is_safe_method(const http::request& request); // GET, HEAD

// Runs `handler` and returns its response. Extends the session and the browser's cookie.
async::task<http::response> run_with_session(
    gateway& app, http::request& request, const page_handler& handler, const request_session& session);

} // namespace coursegate::web_gateway
