#include "step.hpp"

#include <algorithm>
#include <sstream>
#include <stdexcept>

namespace coursegate::histories {
namespace {

template <class Enum>
void read_word(std::istream& words, Enum& value)
{
    std::string word;
    words >> word;
    const auto known = base::find_enum<Enum>(word);
    if (!known)
        throw std::invalid_argument("a history cannot have \"" + word + "\" in this place");
    value = *known;
}

} // namespace

std::optional<std::chrono::minutes> distance_to(date_name date)
{
    switch (date) {
    case date_name::yesterday:
        return std::chrono::days(-1);
    case date_name::tomorrow:
        return std::chrono::days(1);
    case date_name::next_month:
        return std::chrono::days(30);
    case date_name::none:
        break;
    }
    return std::nullopt;
}

std::string format_history(const history& steps)
{
    std::string out;
    for (const auto& current : steps) {
        out += word_of(current.kind);
        visit_arguments(current, [&](auto... arguments) { ((out += ' ' + word_of(arguments)), ...); });
        out += '\n';
    }
    return out;
}

history parse_history(const std::string& text)
{
    auto spaced = text;
    std::ranges::replace(spaced, ';', ' ');
    std::istringstream words(spaced);
    history out;
    while (!(words >> std::ws).eof()) {
        auto& current = out.emplace_back();
        read_word(words, current.kind);
        visit_arguments(current, [&](auto&... arguments) { (read_word(words, arguments), ...); });
    }
    return out;
}

} // namespace coursegate::histories
