// The Mini App: the student's pages inside Telegram. /app is a shell that is the same for everybody. Its script sends
// Telegram's signed initData, gets a session token for it, and fetches fragments with that token.
// docs/reference/security.md says why it uses no cookie and no Telegram script. Everything below /app is 404 while no
// bot token is set.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// GET /app and the paths that links into the app may name. Open to anybody.
async::task<http::response> app_shell(gateway& app, http::request& request);
// POST /app/session: exchanges initData for a token. Open to anybody.
async::task<http::response> app_session_route(gateway& app, http::request& request);

// For the Mini App's visitors (with_mini_app_auth). The fragments that the app shows:
async::task<http::response> app_courses_fragment(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> app_lesson_fragment(gateway& app, http::request& request, const visitor& viewer);
// The actions. Check and language answer 204, and the app then reloads its fragment.
async::task<http::response> app_refresh_progress_form(
    gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> app_language_form(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> app_sign_out_form(gateway& app, http::request& request, const visitor& viewer);

// An error (403, 404, 503), as a fragment.
http::response app_error_response(const gateway& app, int status, const reader& page_reader);

} // namespace coursegate::web_gateway
