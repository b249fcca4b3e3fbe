#include "domain/check_in/scanned_code_parser.hpp"

#include <algorithm>

namespace coursegate::box_office {

std::string extract_ticket_code(std::string_view text)
{
    // The letter keys in upper and then lower case, in the order of `latin`. Each takes two bytes in UTF-8.
    constexpr std::string_view cyrillic = "ЙЦУКЕНГШЩЗФЫІВАПРОЛДЯЧСМИТЬйцукенгшщзфыівапролдячсмить";
    constexpr std::string_view latin = "QWERTYUIOPASSDFGHJKLZXCVBNM";
    constexpr std::size_t code_length = 127; // see ticket_code.hpp
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto key = i + 1 < text.size() ? cyrillic.find(text.substr(i, 2)) : cyrillic.npos;
        if (key != cyrillic.npos && key % 2 == 0) {
            out += latin[key / 2 % latin.size()];
            ++i;
        }
        else if (static_cast<unsigned char>(text[i]) > ' ')
            out += text[i];
    }
    return out.substr(out.size() - std::min(out.size(), code_length));
}

bool is_attendee_search(std::string_view text)
{
    return !text.empty() && text.size() <= 100 && text.find('/') == text.npos;
}

} // namespace coursegate::box_office
