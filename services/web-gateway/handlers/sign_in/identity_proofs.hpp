// Verifies who a browser's user is when the browser comes back from Google, Telegram or Stepik.
//
// The browser's cookie holds a random number for each tab that is away. The state (which must come back), the nonce (which must be in
// the token) and the PKCE verifier (which only we know until then) are HMACs of that number under our key.
#pragma once

#include "handlers/sign_in/providers.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::string_view attempt_cookie = "__Host-attempt";
inline constexpr std::size_t most_attempts = 4;

// The numbers in the cookie, the newest first.
std::vector<std::string> attempts_in(const http::request& request);
void keep_attempts(http::response& answer, const std::vector<std::string>& numbers);
// The number to which the query's `state` belongs.
std::optional<std::string> attempt_that_came_back(const gateway& g, const http::request& request);

std::string state_of(const gateway& g, const std::string& cookie);
std::string nonce_of(const gateway& g, const std::string& cookie);
std::string verifier_of(const gateway& g, const std::string& cookie);

// True if Telegram sign-in uses the legacy widget. OpenID Connect is Telegram's successor of the widget and
// needs no Telegram script, so if both are set up, the one button leads to OpenID Connect.
bool leads_to_widget(const gateway& g, identity_provider w);

// Returns an error if the provider or the browser does not prove who came. The error's detail is for the log.
async::task<base::result<identity>> prove(
    const gateway& g, const http::request& request, identity_provider w, const std::string& cookie);
async::task<base::result<stepik_visitor>> prove_by_stepik(const gateway& g, const http::request& request);

} // namespace coursegate::web_gateway
