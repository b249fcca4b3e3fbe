#include "domain/initials.hpp"

#include "coursegate/input/text_cleanup.hpp"

namespace coursegate::web_gateway {

std::string initials_of(const std::string& name)
{
    std::string out;
    int letters = 0;
    for (std::size_t position = 0; position < name.size() && letters < 2; ++position) {
        if (position > 0 && name[position - 1] != ' ')
            continue;
        ++letters;
        std::string_view initial; // an emoji may have several code points
        for (std::size_t length = 1; initial.empty(); ++length)
            initial = input::grapheme_prefix(std::string_view(name).substr(position), length);
        out += initial;
    }
    return out;
}

} // namespace coursegate::web_gateway
