#include "coursegate/input/person_name.hpp"

#include "coursegate/input/unicode_properties.hpp"

#include <algorithm>

namespace coursegate::input {
namespace {

bool is_name_punctuation(char32_t c)
{
    constexpr std::u32string_view signs =
        U" .,()'`´′\"„·•‧・･＝"
        U"\u055A\u05F3\u05F4\u060C\u0F0B\u0F0D\u1361" // Armenian, Hebrew, Arabic, Tibetan and Ethiopic
        U"\u200C\u200D";                              // Persian and Indic spelling needs the joiners
    const auto kind = general_category(c);
    return kind == "Pd" || kind == "Pi" || kind == "Pf" || signs.find(c) != signs.npos; // dashes and quotes
}

// "Ravi a/l Muthu" and "Priya d/o Raj", as in Malaysia and Singapore.
bool is_patronymic_slash(std::u32string_view name, std::size_t pos)
{
    return name[pos] == U'/' && pos >= 2 && pos + 2 < name.size() && name[pos - 2] == U' ' &&
           name[pos + 2] == U' ';
}

} // namespace

bool is_person_name(std::string_view text)
{
    constexpr int max_accents = 3; // on one letter; more of them pile up over the lines above
    const auto name = to_code_points(text);
    int accents = 0;
    for (std::size_t pos = 0; pos < name.size(); ++pos) {
        const auto kind = general_category(name[pos]);
        if (is_letter(name[pos]) || kind == "Nl") // Nl: Roman numerals
            accents = 0;
        else if (kind == "Mn")
            ++accents;
        else if (kind != "Mc" && !is_name_punctuation(name[pos]) && !is_patronymic_slash(name, pos))
            return false;
        if (accents > max_accents)
            return false;
    }
    return std::ranges::any_of(name, [](char32_t c) { return is_letter(c); });
}

} // namespace coursegate::input
