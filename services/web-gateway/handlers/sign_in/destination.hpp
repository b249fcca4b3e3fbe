// The page that a person came for (`next`), on its way through signing in.
//
// Links and forms carry it. While the browser is away at an identity provider a cookie has it, too, because a
// reload, the back button or a second tab comes back without a valid attempt.
#pragma once

#include "handlers/boundary/gateway.hpp"

#include "coursegate/http/server.hpp"

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// The one destination for which a signed-in person signs in to another account (profile/own_merge.hpp).
inline constexpr std::string_view own_merge_path = "/profile/join";

// "/login?next=%2Fshop"; `path` alone if `next` is empty. `path` may have a query.
std::string with_next(const std::string& path, const std::string& next);

// What a letter appends to "…?token=".
base::secret token_and_next(const std::string& token, const std::string& next);

// Adds `next`, which may be empty, for the attempt with this `state`. The latest other tabs keep theirs.
void remember_destination(
    const http::request& request, http::response& answer, const std::string& state, const std::string& next);
// That of the query's `state`; the newest if the query has no `state`. Empty: none.
std::string remembered_destination(const http::request& request);

// A sign-in link from the bot or from staff has no `next`. So the sign-in page stores `next` in the cookie if it is a
// lesson's link, and remembered_lesson() returns it, or an empty string.
void remember_lesson(const http::request& request, http::response& response, const std::string& next);
std::string remembered_lesson(const http::request& request);

// The sentence that says what signing in is for: "Sign in to buy “Python” for 1 500 ₽". Titles and prices come
// from the database, never from `next`. Empty if there is nothing to say, or the database is down.
async::task<std::string> purpose_of(gateway& g, const http::request& request, std::string next);

// Whether `next` is a purchase whose way to pay mails a receipt, and so needs an e-mail address.
bool needs_receipt_address(const std::string& next);

// A page with `sentence` (a text of the catalogue; {way} is `way_title`) that leads back to the sign-in page.
http::response back_to_sign_in(const gateway& g, const http::request& request, int status,
    std::string_view sentence, std::string_view way_title, const std::string& next);

} // namespace coursegate::web_gateway
