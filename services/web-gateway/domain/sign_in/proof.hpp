// How strongly a person is authenticated, and which proof is missing for what they want to do.
#pragma once

#include "domain/names.hpp"

#include "coursegate/site/visitor.hpp"

#include <chrono>
#include <string_view>

namespace coursegate::web_gateway {

// For everything that adds, changes or removes a sign-in method.
inline constexpr std::chrono::minutes sign_in_is_fresh{10};
// For the admin area, and for the bot's staff commands.
inline constexpr std::chrono::hours second_factor_lasts{12};

enum class lacking
{
    nothing,
    sign_in,     // a fresh sign-in
    another_way, // a fresh sign-in that does not come from Telegram
    factor,      // the account's second factor
    own_factor,  // the account has no second factor and must set one up
};

// Whether the sign-in relied on Telegram alone. Anybody who takes over the Telegram account, or has the bot's
// token, can sign in that way.
bool is_telegrams_word(std::string_view signed_in_by);

lacking for_any_page(const proof& p);
// An admin needs a second factor. Other staff need one if they signed in through Telegram alone.
lacking for_admin_area(const proof& p, bool is_admin);
lacking for_ways_in(const proof& p, bool is_staff);

} // namespace coursegate::web_gateway
