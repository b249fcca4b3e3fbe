#include "domain/usage_parser.hpp"

#include <algorithm>
#include <sstream>

namespace coursegate::ctl {
namespace {

std::string to_field_name(std::string_view word)
{
    std::string out;
    for (const char c : word.substr(word.starts_with("--") ? 2 : 0))
        out += c == '-' ? '_' : c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    return out;
}

bool strip_bracket(std::string& word, char bracket)
{
    const bool has = word.find(bracket) != word.npos;
    word.erase(std::remove(word.begin(), word.end(), bracket), word.end());
    return has;
}

} // namespace

usage parse_usage(std::string_view line)
{
    usage out;
    std::istringstream all{std::string(line)};
    for (std::string word; all >> word;) {
        usage_argument argument;
        argument.is_required = !strip_bracket(word, '[');
        const bool is_alone = strip_bracket(word, ']');
        argument.field = to_field_name(word);
        if (word.starts_with("--")) {
            argument.flag = word;
            argument.is_switch = is_alone;
            if (!is_alone)
                all >> word; // skip the name of its value
        }
        else if (word.front() >= 'a' && word.front() <= 'z') {
            out.name += (out.name.empty() ? "" : " ") + word;
            continue;
        }
        out.args.push_back(std::move(argument));
    }
    return out;
}

} // namespace coursegate::ctl
