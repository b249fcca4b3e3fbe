// Tells a mailed code from other messages.
#pragma once

#include "coursegate/input/text_cleanup.hpp"

#include <string_view>

namespace coursegate::telegram_bot {

// Eight digits, as people copy them: 1234 5678.
inline bool is_verification_code(std::string_view text)
{
    const auto code = input::strip_digit_separators(text);
    return code.size() == 8 && code.find_first_not_of("0123456789") == code.npos;
}

} // namespace coursegate::telegram_bot
