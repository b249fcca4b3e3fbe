#include "domain/order_search_parser.hpp"

#include "coursegate/input/text_cleanup.hpp"

namespace coursegate::billing {

std::string normalize_source_tag(std::string_view entered)
{
    const auto text = input::fold_for_comparison(entered);
    std::string out;
    for (std::size_t i = 0, kept = 0; i < text.size() && kept < 32; ++i) {
        const auto c = static_cast<unsigned char>(text[i]);
        const bool is_cyrillic = c >= 0xD0 && c <= 0xD2 && (text[i + 1] & 0xC0) == 0x80; // two bytes
        const bool is_joint = (c == '-' || c == '_') && kept > 0;
        if (is_cyrillic || is_joint || (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')) {
            out.append(text, i, is_cyrillic ? 2 : 1);
            ++kept;
        }
    }
    return out;
}

} // namespace coursegate::billing
