// Signing in by Stepik: whoever a connected course lists comes in, to the account that was made for them or to
// a new one (storage/accounts/stepik_arrivals). Who can't yet is led to the sign-in page, which says why and what to do.
#pragma once

#include "clients/stepik_login.hpp"
#include "handlers/boundary/gateway.hpp"

#include "coursegate/http/server.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace coursegate::web_gateway {

// Somebody who has just agreed at Stepik and wants to go to `next`.
async::task<http::response> came_by_stepik(
    gateway& g, http::request& request, stepik_visitor v, std::string next);

// What the sign-in page says to whom Stepik has proved in this browser: {"who", "has_account" {"email", "may_begin", "way", "way_address"},
// "not_listed" {"site"}}. Null: there is nobody.
async::task<nlohmann::json> stepik_notice(gateway& g, const http::request& request);

// Open to anybody, POST /login/stepik/account: the account that is there is not theirs, or they can't get in.
async::task<http::response> start_anew_form(gateway& g, http::request& request);

} // namespace coursegate::web_gateway
