#include "coursegate/input/uppercase.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"

#include <utf8proc.h>

#include <array>

namespace coursegate::input {

std::string normalize_uppercase(std::string_view text)
{
    // Quotes and the end of a sentence come along when a code is copied from a post.
    auto all = normalize_ascii(text);
    for (const std::string_view quote : {"«", "»", "“", "”", "„"})
        if (const auto pos = all.find(quote); pos != all.npos)
            all.replace(pos, quote.size(), " ");
    all = std::string(base::trimmed(all, " \"'.,;!"));
    const auto* const bytes = reinterpret_cast<const utf8proc_uint8_t*>(all.data());
    std::string out;
    for (std::size_t pos = 0; pos < all.size();) {
        utf8proc_int32_t code_point = 0;
        const auto size =
            utf8proc_iterate(bytes + pos, static_cast<utf8proc_ssize_t>(all.size() - pos), &code_point);
        if (size <= 0)
            return all;
        pos += static_cast<std::size_t>(size);
        if (code_point == ' ')
            continue;
        std::array<utf8proc_uint8_t, 4> letter{};
        const auto length = utf8proc_encode_char(utf8proc_toupper(code_point), letter.data());
        out.append(letter.begin(), letter.begin() + length);
    }
    return out;
}

} // namespace coursegate::input
