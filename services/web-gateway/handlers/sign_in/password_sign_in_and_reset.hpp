// Signing in by email and password, and setting a password by an emailed link. The pages for the link exist only if
// mail is set up (password_hashing.hpp), and are 404 otherwise. Setting a password without mail:
// handlers/profile/change_password.
#pragma once

#include "handlers/middleware/page_auth.hpp"
#include "storage/sign_in/sign_in_failures.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// Public: /login/password. The response is the same for a wrong password, an account without a password, and an
// unknown email. Limits and Retry-After are those of codes (domain/sign_in/account_lockout.hpp).
async::task<http::response> password_sign_in_page(gateway& app, http::request& request);
async::task<http::response> password_sign_in_form(gateway& app, http::request& request);

// Public: /login/password/email. The same response whether the email has an account or not.
async::task<http::response> password_reset_page(gateway& app, http::request& request);
async::task<http::response> password_reset_form(gateway& app, http::request& request);

// Public: /login/password/set. Opening the link shows a form; only the form uses it up. The token is in the query and
// in the form, not in the path: paths are logged.
async::task<http::response> set_password_page(gateway& app, http::request& request);
async::task<http::response> set_password_form(gateway& app, http::request& request);

// Returns how long to wait if the limit is reached. Nullopt: the email is queued, if the account exists. `only_user_id`: the
// account of a person who is signed in. `next`: where the link redirects to.
std::optional<std::chrono::seconds> request_password_reset(db::transaction& tx, const gateway& app,
    const attempt_keys& keys, const std::string& email, const std::string& token,
    const std::optional<base::uuid>& only_user_id = {}, const std::string& next = {});

// What is wrong with a new password, as a catalogue key; empty if it is fine. `personal_words`: the person's names and email.
std::string_view validate_new_password(
    const std::string& password, const std::string& confirmation, std::vector<std::string> personal_words);

} // namespace coursegate::web_gateway
