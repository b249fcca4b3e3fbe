// One person, one account: before a further account is made in a browser that has been signed in
// here, the person is asked "Been here before?", with the way of that time first.
//
// A cookie keeps the name of that way and nothing else, so the next person at the computer learns no name.
#pragma once

#include "domain/sign_in/identity_provider.hpp"
#include "handlers/boundary/visitor.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// `signed_in_by`: as in accounts.sessions.
void remember_way(http::response& answer, std::string_view signed_in_by);
bool has_been_signed_in(const http::request& request);
bool came_by_telegram_before(const http::request& request); // the last time

// For the template `been_before`: {"last": {"sentence", "address", "label"}, "sign_in"}. `last` is missing if
// the way of that time is unknown or switched off.
nlohmann::json ways_of_before(const gateway& g, const http::request& request, const std::string& next);

// The question for a person whom `w` has proved. Nothing is stored: "I am new here" asks `w` again.
http::response ask_if_been_before(
    const gateway& g, const http::request& request, identity_provider w, const std::string& next);

// GET /login/add?way=&next=: after "yes", offers to link the way that the person tried first.
async::task<http::response> add_way_page(gateway& g, http::request& request, const visitor& who);

} // namespace coursegate::web_gateway
