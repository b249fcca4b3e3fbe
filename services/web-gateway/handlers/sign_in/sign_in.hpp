// Signing in by e-mail and first code, signing out, and ending one's other sessions. HTML forms; not
// part of the JSON API.
#pragma once

#include "handlers/boundary/visitor.hpp"
#include "storage/sign_in/sign_in.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

// Open to anybody.
async::task<http::response> login_page(gateway& g, http::request& request);
async::task<http::response> login_form(gateway& g, http::request& request);
// POST /login/letter: a link by mail instead of the code; there where a mail server is set up.
async::task<http::response> mail_link_form(gateway& g, http::request& request);

// For visitors.
async::task<http::response> logout_form(gateway& g, http::request& request, const visitor& who);
async::task<http::response> end_session_form(gateway& g, http::request& request, const visitor& who);

// How long nobody may ask; nothing: it is on its way, if there is anybody. Each letter counts like a failed try,
// so that nobody's mailbox is filled by it; known or not, the same statements.
std::optional<std::chrono::seconds> mail_link(db::transaction& tx, const gateway& g, const attempt_keys& keys,
    const std::string& email, const std::string& token);

// To the sign-in page; the browser forgets session and all that pages have kept.
http::response signed_out();

} // namespace coursegate::web_gateway
