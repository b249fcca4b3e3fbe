// Signing in by e-mail and a password of one's own, and the letters by which it is set: these are there where
// mail is set up (own_passwords.hpp), 404 else. Without it: handlers/profile/own_password.
#pragma once

#include "handlers/boundary/visitor.hpp"
#include "storage/sign_in/sign_in.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// Open to anybody: /login/password. The same answer for a wrong password, an e-mail without one, and one that
// nobody has; limits and Retry-After as for codes (domain/sign_in/sign_in.hpp).
async::task<http::response> password_page(gateway& g, http::request& request);
async::task<http::response> password_form(gateway& g, http::request& request);

// Open to anybody: /login/password/letter. The same answer whether the e-mail has an account or not.
async::task<http::response> password_letter_page(gateway& g, http::request& request);
async::task<http::response> password_letter_form(gateway& g, http::request& request);

// Open to anybody: /login/password/set. Opening the link shows a form; only the form uses it up. The token is
// in the query and in the form, not in the path: paths are logged.
async::task<http::response> set_password_page(gateway& g, http::request& request);
async::task<http::response> set_password_form(gateway& g, http::request& request);

// How long nobody may ask; nothing: it is on its way, if there is anybody.
std::optional<std::chrono::seconds> ask_for_password_letter(db::transaction& tx, const gateway& g,
    const attempt_keys& keys, const std::string& email, const std::string& token);

// What is wrong with a new one, a text of the catalogue; empty: nothing. `about` whom it is: names and e-mail.
std::string_view fault_of_password(
    const std::string& password, const std::string& again, std::vector<std::string> about);

} // namespace coursegate::web_gateway
