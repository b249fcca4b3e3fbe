// How well somebody has shown who they are, and what is missing for what they want.
#pragma once

#include "domain/names.hpp"

#include "coursegate/site/visitor.hpp"

#include <chrono>
#include <string_view>

namespace coursegate::web_gateway {

// For all that gives, changes or takes away a way into an account.
inline constexpr std::chrono::minutes sign_in_is_fresh{10};
// For the admin area, and for the bot's staff commands.
inline constexpr std::chrono::hours second_factor_lasts{12};

enum class lacking
{
    nothing,
    sign_in,     // a fresh one
    another_way, // a fresh one that does not come from Telegram
    factor,      // the account's second factor
    own_factor,  // the account has none, and must
};

// Telegram's word: whoever takes a Telegram account over, or has the bot's token, has it as well.
bool is_telegrams_word(std::string_view signed_in_by);

lacking for_any_page(const proof& p);
// An admin needs a second factor; others of the staff need it where Telegram's word is all there is.
lacking for_admin_area(const proof& p, bool is_admin);
lacking for_ways_in(const proof& p, bool is_staff);

} // namespace coursegate::web_gateway
