// /login/again: a signed-in person authenticates again, by any of their methods, and continues where they
// were (boundary/more_proof). Each method starts a new session in place of the old one.
#pragma once

#include "domain/sign_in/identity_provider.hpp"
#include "handlers/boundary/visitor.hpp"

namespace coursegate::web_gateway {

async::task<http::response> sign_in_again_page(gateway& g, http::request& request, const visitor& who);
// With the password.
async::task<http::response> sign_in_again_form(gateway& g, http::request& request, const visitor& who);
// POST /login/again/letter: mails a link to the account's own address.
async::task<http::response> sign_in_again_letter_form(gateway& g, http::request& request, const visitor& who);

enum class failed_again
{
    late,          // the attempt or the link was too old, or is used up
    not_agreed,    // the person said no at the provider
    no_answer,     // the provider is down
    other_account, // the provider's account is not the linked one
};
// Leads back to /login/again, which says why the sign-in through `w` has failed.
http::response sign_in_again_failed(identity_provider w, failed_again why);

// A provider has proved `proved`. Starts a new session only if that is the visitor's own linked account: it never
// makes an account, and never signs in to another.
async::task<http::response> signed_in_again(
    gateway& g, http::request& request, const visitor& who, const identity& proved);

} // namespace coursegate::web_gateway
