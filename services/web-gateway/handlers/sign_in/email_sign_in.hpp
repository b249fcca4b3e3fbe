// Passwordless sign-in by email, with an 8-digit verification code or a link. Accounts are not read until the address
// is verified, so no page or email reveals whether one exists. All routes are public, and return 404 without a mail
// server.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /login/email: queues the email, and redirects to the page for the code.
async::task<http::response> send_email_code_form(gateway& app, http::request& request);

// GET /login/email?id=, POST /login/email/code: the code.
async::task<http::response> email_code_page(gateway& app, http::request& request);
async::task<http::response> email_code_form(gateway& app, http::request& request);

// GET /login/email/link?token=, and its POST. Opening the link uses nothing up, because email clients open links by
// themselves. Where a person must choose between an earlier account and a new one, this page asks.
async::task<http::response> email_link_page(gateway& app, http::request& request);
async::task<http::response> email_link_form(gateway& app, http::request& request);

} // namespace coursegate::web_gateway
