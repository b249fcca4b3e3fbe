#include "domain/door/typed_code.hpp"

#include <algorithm>

namespace coursegate::box_office {

std::string code_in(std::string_view typed)
{
    constexpr std::string_view cyrillic =
        "ЙЦУКЕНГШЩЗФЫІВАПРОЛДЯЧСМИТЬйцукенгшщзфыівапролдячсмить"; // two bytes each
    constexpr std::string_view latin = "QWERTYUIOPASSDFGHJKLZXCVBNM";
    constexpr std::size_t code_length = 127;
    std::string out;
    for (std::size_t i = 0; i < typed.size(); ++i) {
        const auto key = i + 1 < typed.size() ? cyrillic.find(typed.substr(i, 2)) : cyrillic.npos;
        if (key != cyrillic.npos && key % 2 == 0) {
            out += latin[key / 2 % latin.size()];
            ++i;
        }
        else if (static_cast<unsigned char>(typed[i]) > ' ')
            out += typed[i];
    }
    return out.substr(out.size() - std::min(out.size(), code_length));
}

} // namespace coursegate::box_office
