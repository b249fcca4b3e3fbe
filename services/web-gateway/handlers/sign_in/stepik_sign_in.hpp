// Signing in through Stepik. A person whom a connected course lists is signed in, to the account that was created for
// them or to a new one (storage/accounts/stepik_account_lookup). Anybody else is led to the sign-in page, which says
// why and what to do.
#pragma once

#include "clients/stepik_login.hpp"
#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::web_gateway {

// Handles a person who has just given consent at Stepik and wants to go to `next`. `is_new`: the person has answered
// "Already have an account?" with no.
async::task<http::response> handle_stepik_sign_in(
    gateway& app, http::request& request, stepik_visitor stepik_user, std::string next, bool is_new);

// What the sign-in page tells the person whom Stepik has verified in this browser: {"who", "has_account" {"email",
// "may_create_account", "method", "method_url"}, "not_listed" {"site"}}. Null: there is no such person.
async::task<nlohmann::json> pending_stepik_sign_in_json(gateway& app, const http::request& request);

// Public, POST /login/stepik/account: creates a new account if the existing one is not the person's, or the person
// can't sign in to it.
async::task<http::response> create_stepik_account_form(gateway& app, http::request& request);

} // namespace coursegate::web_gateway
