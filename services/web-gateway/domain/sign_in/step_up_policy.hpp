// Decides which additional authentication a user needs for an action.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/site/visitor.hpp"

#include <chrono>
#include <optional>
#include <string_view>

namespace coursegate::web_gateway {

// For everything that adds, changes or removes a sign-in method.
inline constexpr std::chrono::minutes fresh_sign_in_window{10};
// For the admin area, and for the bot's staff commands.
inline constexpr std::chrono::hours second_factor_ttl{12};

enum class auth_challenge
{
    none,
    sign_in,             // a fresh sign-in
    other_method,        // a fresh sign-in that does not come from Telegram
    second_factor_code,  // the account's second factor
    second_factor_setup, // the account has no second factor and must set one up
};

// Whether the sign-in relied on Telegram alone. Anybody who takes over the Telegram account, or has the bot's
// token, can sign in that way.
bool is_telegram_sign_in(std::optional<sign_in_kind> signed_in_by);

// The name of the account's sign-in method that was used: "telegram" for every sign-in through Telegram.
std::string_view sign_in_method_name(std::optional<sign_in_kind> signed_in_by);

auth_challenge challenge_for_page(const auth_state& auth);
// An admin needs a second factor. Other staff need one if they signed in through Telegram alone.
auth_challenge challenge_for_admin_area(const auth_state& auth, bool is_admin);
auth_challenge challenge_for_security_change(const auth_state& auth, bool is_staff);

} // namespace coursegate::web_gateway
