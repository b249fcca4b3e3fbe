#include "domain/faq_parser.hpp"

#include <algorithm>

namespace coursegate::billing {

std::vector<faq_item> parse_faq(std::string_view text)
{
    std::vector<faq_item> out;
    for (bool can_start_question = true; !text.empty();) {
        const auto line = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(line.size() + 1, text.size()));
        if (can_start_question && line.ends_with('?'))
            out.push_back({std::string(line), {}});
        else if (!out.empty())
            out.back().answer.append(line).append("\n");
        can_start_question = line.empty();
    }
    return out;
}

} // namespace coursegate::billing
