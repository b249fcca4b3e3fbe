// Preserves the return path (`next`) during sign-in.
//
// Links and forms carry it. While the browser is away at an identity provider a cookie has it, too, because a reload,
// the back button or a second tab comes back without a valid attempt.
#pragma once

#include "handlers/middleware/gateway_context.hpp"

#include "coursegate/http/server.hpp"

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// The one destination for which a signed-in person signs in to another account (profile/self_merge.hpp).
inline constexpr std::string_view self_merge_path = "/profile/merge";

// "/login?next=%2Fshop"; `path` alone if `next` is empty. `path` may have a query.
std::string with_next_param(const std::string& path, const std::string& next);

// What an email appends to "…?token=".
base::secret token_with_next_param(const std::string& token, const std::string& next);

// Adds `next`, which may be empty, for the attempt with this `state`. The cookie also keeps the paths of the three most
// recent other tabs.
void save_return_path(const http::request& request, http::response& response, const std::string& state,
    const std::string& next);
// The `next` that was saved for the query's `state`; the newest if the query has no `state`. Empty: none.
std::string saved_return_path(const http::request& request);

// A sign-in link from the bot or from staff has no `next`. So the sign-in page stores `next` in the cookie if it is a
// lesson's link, and saved_lesson_return_path() returns it, or an empty string.
void save_lesson_return_path(const http::request& request, http::response& response, const std::string& next);
std::string saved_lesson_return_path(const http::request& request);

// Whether `next` is the page of a product, or a page below it.
bool is_checkout_path(const std::string& next);

// The sentence that says what signing in is for: "Sign in to buy “Python” for 1 500 ₽". Titles and prices come
// from the database, never from `next`. Empty if there is nothing to say, or the database is down.
async::task<std::string> sign_in_prompt_for(gateway& app, const http::request& request, std::string next);

// Whether `next` is a purchase that needs an email address for its receipt. The shop says so with ?needs_email=1.
bool needs_receipt_email(const std::string& next);

// A page with `sentence` (a catalogue key; {method} is `method_title`) that leads back to the sign-in page.
http::response sign_in_error_page(const gateway& app, const http::request& request, int status,
    std::string_view sentence, std::string_view method_title, const std::string& next);

} // namespace coursegate::web_gateway
