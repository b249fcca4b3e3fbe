// Invisible characters that change the direction of the following text (bidi controls). With such a character
// in a name, a page or a message could display something other than it contains. Code that shows text from
// users, Stepik or Telegram must remove them.
#pragma once

#include <cstddef>
#include <string_view>

namespace coursegate::base {

// The length in bytes of the direction mark at `offset`; 0 if no mark begins there. U+061C, U+200E and F, U+202A
// to E, U+2066 to 9.
constexpr std::size_t bidi_control_length(std::string_view text, std::size_t offset)
{
    const auto rest = text.substr(offset, 3);
    if (rest.starts_with("\xD8\x9C"))
        return 2;
    if (rest.size() < 3 || rest[0] != '\xE2')
        return 0;
    const auto last = static_cast<unsigned char>(rest[2]);
    const bool is_one = rest[1] == '\x80'   ? last == 0x8E || last == 0x8F || (last >= 0xAA && last <= 0xAE)
                        : rest[1] == '\x81' ? last >= 0xA6 && last <= 0xA9
                                            : false;
    return is_one ? 3 : 0;
}

} // namespace coursegate::base
