#include "coursegate/input/unicode_properties.hpp"

#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cstddef>

namespace coursegate::input {

std::u32string to_code_points(std::string_view utf8)
{
    std::u32string out;
    while (!utf8.empty()) {
        utf8proc_int32_t code_point = 0;
        const auto size = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(utf8.data()),
            static_cast<utf8proc_ssize_t>(utf8.size()), &code_point);
        out += size > 0 ? static_cast<char32_t>(code_point) : U'\uFFFD';
        utf8.remove_prefix(size > 0 ? static_cast<std::size_t>(size) : 1);
    }
    return out;
}

std::string to_utf8(std::u32string_view code_points)
{
    std::string out;
    for (const auto c : code_points) {
        std::array<utf8proc_uint8_t, 4> bytes{};
        const auto size = utf8proc_encode_char(static_cast<utf8proc_int32_t>(c), bytes.data());
        out.append(reinterpret_cast<const char*>(bytes.data()), static_cast<std::size_t>(size));
    }
    return out;
}

std::string_view general_category(char32_t c)
{
    return utf8proc_category_string(static_cast<utf8proc_int32_t>(c));
}

bool is_letter(char32_t c)
{
    return general_category(c)[0] == 'L';
}

bool is_ignorable(char32_t c)
{
    return utf8proc_get_property(static_cast<utf8proc_int32_t>(c))->ignorable != 0;
}

std::string to_ascii_digits(std::string_view utf8)
{
    auto text = to_code_points(utf8);
    for (auto& code_point : text) {
        char32_t run = 0; // Unicode keeps each set of digits together, from zero to nine
        while (code_point > 0x7F && general_category(code_point - run) == "Nd")
            ++run;
        if (run > 0)
            code_point = U'0' + (run - 1) % 10;
    }
    return to_utf8(text);
}

char32_t upper_case(char32_t c)
{
    return static_cast<char32_t>(utf8proc_toupper(static_cast<utf8proc_int32_t>(c)));
}

char32_t lower_case(char32_t c)
{
    return static_cast<char32_t>(utf8proc_tolower(static_cast<utf8proc_int32_t>(c)));
}

std::u32string fold_letter(char32_t c)
{
    // Unicode gives no decomposition to letters in black circles, in black squares and in flags.
    for (const char32_t a : {U'\U0001F150', U'\U0001F170', U'\U0001F1E6'})
        if (c >= a && c < a + 26)
            return {static_cast<char32_t>(U'a' + (c - a))};
    constexpr auto options = static_cast<utf8proc_option_t>(
        UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD | UTF8PROC_STRIPMARK | UTF8PROC_IGNORE);
    std::array<utf8proc_int32_t, 32> parts{}; // the longest decomposition has 18
    const auto size = utf8proc_decompose_char(
        static_cast<utf8proc_int32_t>(c), parts.data(), parts.size(), options, nullptr);
    return {parts.begin(), parts.begin() + std::max<utf8proc_ssize_t>(size, 0)};
}

} // namespace coursegate::input
