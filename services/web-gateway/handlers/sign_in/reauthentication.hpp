// /login/reauthenticate: a signed-in person authenticates again, by any of their methods, and continues where they were
// (middleware/step_up_auth). Each method starts a new session in place of the old one.
#pragma once

#include "domain/sign_in/identity_provider.hpp"
#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

async::task<http::response> reauth_page(gateway& app, http::request& request, const visitor& viewer);
// With the password.
async::task<http::response> reauth_password_form(gateway& app, http::request& request, const visitor& viewer);
// POST /login/reauthenticate/email: emails a link to the account's own address.
async::task<http::response> reauth_email_form(gateway& app, http::request& request, const visitor& viewer);

enum class reauth_failure
{
    expired,        // the attempt or the link was too old, or is used up
    consent_denied, // the person said no at the provider
    provider_down,  // the provider is down
    other_account,  // the provider's account is not the linked one
    misconfigured,  // the provider rejects our client ID or secret
};
// Leads back to /login/reauthenticate, which says why the sign-in through `provider` has failed.
http::response reauth_failed_redirect(identity_provider provider, reauth_failure reason);

// A provider has verified `proved`. Starts a new session only if that is the visitor's own linked account: it never
// makes an account, and never signs in to another.
async::task<http::response> complete_provider_reauth(
    gateway& app, http::request& request, const visitor& viewer, const identity& proved);

} // namespace coursegate::web_gateway
