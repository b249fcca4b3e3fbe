// Detects weak passwords: common passwords, and passwords made of known facts about the user.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::input {

// `user_details`: known facts about the user: email, names, the site's name. A word typed in the other keyboard layout
// counts as the same word. Takes a tenth of a millisecond, however long the password is.
bool is_easy_to_guess(std::string_view password, const std::vector<std::string>& user_details);

} // namespace coursegate::input
