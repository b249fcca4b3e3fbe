// The last step of every sign-in method: a session for the browser, and a page that reports success or the
// reason for failure.
#pragma once

#include "handlers/middleware/gateway_context.hpp"
#include "storage/accounts/sessions.hpp"

#include "coursegate/http/server.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::site {
struct reader;
}

namespace coursegate::web_gateway {

// 32 random bytes as 64 hexadecimal digits, the form that is_well_formed_token in domain/sign_in/session.hpp accepts.
std::string generate_token();

sign_in_kind sign_in_kind_of(identity_provider provider);

// A new session whose user is not set yet. Starting it ends the browser's previous session.
new_session prepare_session(
    const http::request& request, const std::string& token, sign_in_kind signed_in_by);

// Derives the same token whenever this browser brings the same proof. So after a double click or a lost
// response, a one-time link continues the session that it started. Also 64 hexadecimal digits.
std::string derive_session_token(const gateway& app, const http::request& request, const std::string& proof);
// False if the token's session has ended or never existed.
async::task<bool> is_session_active(gateway& app, const std::string& token);

// Where the session with this token begins: at `next` if the person came for a page, else at Today for staff and
// members of a team. Empty for everybody else. Throws nothing, because the session has been started already.
async::task<std::string> landing_path(gateway& app, const std::string& token, std::string next);

// Points to the Stepik proof of this browser while its user is not signed in yet
// (storage/accounts/stepik_account_lookup).
inline constexpr std::string_view stepik_cookie = "__Host-stepik";

// Redirects to `next` and sets the session's cookie. The browser remembers `signed_in_by` (duplicate_account_prompt.hpp);
// empty: the person was signed in already.
http::response signed_in_response(
    const std::string& token, const std::string& next, std::optional<sign_in_kind> signed_in_by = {});

// A page with one sentence and a link onward; heading and sentence are catalogue keys. The responses of both functions
// are never cached.
http::response render_message_page(const gateway& app, const reader& viewer, int status,
    std::string_view heading, std::string_view sentence, const std::string& continue_url,
    std::string_view method_title = {});

http::response database_unavailable_page(const gateway& app, const http::request& request);

void count_sign_in(); // a successful one; log_failed_sign_in() counts the others

} // namespace coursegate::web_gateway
