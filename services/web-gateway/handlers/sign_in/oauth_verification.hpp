// Verifies who a browser's user is when the browser comes back from Google, Telegram or Stepik.
//
// The browser's cookie holds a random token for each tab that is at a provider. The state (which must come back), the
// nonce (which the token repeats) and the PKCE verifier (which only we know until then) are HMACs of that token
// under our key.
#pragma once

#include "handlers/sign_in/oauth_sign_in.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::string_view attempt_cookie = "__Host-attempt";
inline constexpr std::size_t max_attempts = 4;

// The tokens in the cookie, the newest first.
std::vector<std::string> read_attempt_cookie(const http::request& request);
void set_attempt_cookie(http::response& response, const std::vector<std::string>& tokens);
// The token to which the query's `state` belongs.
std::optional<std::string> find_attempt_by_state(const gateway& app, const http::request& request);

std::string derive_oauth_state(const gateway& app, const std::string& cookie);
std::string derive_nonce(const gateway& app, const std::string& cookie);
std::string derive_pkce_verifier(const gateway& app, const std::string& cookie);

// True if Telegram sign-in uses the legacy widget. OpenID Connect is Telegram's successor of the widget and
// needs no Telegram script, so if both are set up, the one button leads to OpenID Connect.
bool uses_telegram_widget(const gateway& app, identity_provider provider);

// Returns an error if the provider or the browser does not prove who came. The error's detail is for the log.
async::task<base::result<identity>> verify_provider_callback(
    const gateway& app, const http::request& request, identity_provider idp, const std::string& cookie);
async::task<base::result<stepik_visitor>> verify_stepik_callback(
    const gateway& app, const http::request& request, const std::string& cookie);

} // namespace coursegate::web_gateway
