// /login/again: a signed-in person authenticates again, by any of their methods, and continues where they
// were (boundary/more_proof). Each method starts a new session in place of the old one.
#pragma once

#include "handlers/boundary/visitor.hpp"

namespace coursegate::web_gateway {

async::task<http::response> sign_in_again_page(gateway& g, http::request& request, const visitor& who);
// With the password.
async::task<http::response> sign_in_again_form(gateway& g, http::request& request, const visitor& who);
// POST /login/again/letter: mails a link to the account's own address.
async::task<http::response> sign_in_again_letter_form(gateway& g, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
