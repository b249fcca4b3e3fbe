#include "domain/initials.hpp"

#include "coursegate/input/text_cleanup.hpp"

namespace coursegate::web_gateway {

std::string initials_of(const std::string& name)
{
    std::string out;
    int letters = 0;
    for (std::size_t at = 0; at < name.size() && letters < 2; ++at) {
        if (at > 0 && name[at - 1] != ' ')
            continue;
        ++letters;
        std::string_view initial; // an emoji may have several code points
        for (std::size_t length = 1; initial.empty(); ++length)
            initial = input::grapheme_prefix(std::string_view(name).substr(at), length);
        out += initial;
    }
    return out;
}

} // namespace coursegate::web_gateway
