// Prevents duplicate accounts: before another account is created in a browser that has signed in before, the user is
// asked "Already have an account?", with the last sign-in method offered first.
//
// A cookie stores only the name of that method, so the next person at the computer learns no user name.
#pragma once

#include "domain/sign_in/identity_provider.hpp"
#include "handlers/middleware/page_auth.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

void set_last_method_cookie(http::response& response, sign_in_kind signed_in_by);
void clear_last_method_cookie(http::response& response);
bool is_returning_browser(const http::request& request);
bool last_method_was_telegram(const http::request& request);

// For the existing-account prompt: {"last": {"sentence", "address", "label"}, "sign_in"}. `last` is missing if the
// last method is unknown or disabled.
nlohmann::json last_method_json(const gateway& app, const http::request& request, const std::string& next);

// The page "Already have an account?" for a person whom `provider` has verified. Nothing is stored: continuing as a new
// user asks `provider` again.
http::response existing_account_prompt(
    const gateway& app, const http::request& request, identity_provider provider, const std::string& next);

// For a Telegram account that no user has linked: leads to another sign-in method, and then to the page below.
http::response unlinked_telegram_page(
    const gateway& app, const http::request& request, const std::string& next);

// GET /login/add-method?method=&next=: after "yes", offers to link the method that the person tried first.
async::task<http::response> add_sign_in_method_page(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
