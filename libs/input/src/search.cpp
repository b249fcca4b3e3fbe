#include "coursegate/input/search.hpp"

#include "coursegate/input/text_cleanup.hpp"

#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

namespace coursegate::input {
namespace {

std::vector<std::string> search_words(std::string_view text)
{
    std::vector<std::string> out;
    std::istringstream words(clean_text(text));
    for (std::string word; words >> word;)
        if (auto folded = fold_without_punctuation(word); !folded.empty())
            out.push_back(std::move(folded));
    return out;
}

} // namespace

bool matches_search(std::string_view text, std::string_view query)
{
    const auto words = search_words(text), wanted = search_words(query);
    return !wanted.empty() && std::ranges::all_of(wanted, [&](const std::string& part) {
        return std::ranges::any_of(
            words, [&](const std::string& word) { return word.find(part) != word.npos; });
    });
}

} // namespace coursegate::input
