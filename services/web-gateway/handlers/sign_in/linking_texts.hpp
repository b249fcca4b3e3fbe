// What linking says, whichever provider the account is from.
#pragma once

#include "coursegate/texts/catalogue.hpp"

#include <string_view>

namespace coursegate::web_gateway {

inline constexpr const char* identities_path = "/profile/identities";
inline constexpr auto already_linked_text =
    texts::msg("You have already linked another {method} account. Unlink it first.");
inline constexpr auto link_failed_text = texts::msg("Could not link account");

inline constexpr auto provider_down_text =
    texts::msg("{method} is not responding. Please try again in a minute.");

} // namespace coursegate::web_gateway
