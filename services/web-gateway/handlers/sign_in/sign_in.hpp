// Signing in by email and access code, signing out, and ending one's other sessions. HTML forms; not part of the JSON
// API.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/sign_in/sign_in_failures.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

// Public.
async::task<http::response> login_page(gateway& app, http::request& request);
async::task<http::response> login_form(gateway& app, http::request& request);

// The sign-in page, with `error` at the form for signing in by email alone.
async::task<http::response> login_page_with_email_error(gateway& app, const http::request& request,
    int status, std::string email, std::string next, std::string error);
// The localized validation error for a recipient address; empty if it is valid.
std::string email_validation_message(
    const gateway& app, const http::request& request, const std::string& email);

// For signed-in users.
async::task<http::response> logout_form(gateway& app, http::request& request, const visitor& viewer);
async::task<http::response> end_session_form(gateway& app, http::request& request, const visitor& viewer);

// Returns how long to wait if the limit is reached. Nullopt: the email is queued, if the account exists. Each email
// counts as a failed attempt, so nobody can flood a mailbox. The same statements run for an unknown email.
std::optional<std::chrono::seconds> queue_sign_in_link_email(db::transaction& tx, const gateway& app,
    const attempt_keys& keys, const std::string& email, const std::string& token,
    const std::optional<base::uuid>& only_user_id = {});

// Redirects to the sign-in page, and makes the browser drop the session cookie and all that pages have
// stored.
http::response signed_out_response();

} // namespace coursegate::web_gateway
