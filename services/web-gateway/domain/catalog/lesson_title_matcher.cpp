#include "domain/catalog/lesson_title_matcher.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"

#include <algorithm>
#include <array>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view digits = "0123456789";

// The words that may precede a lesson's number, as input::fold_for_comparison() returns them.
constexpr std::array<std::string_view, 14> number_prefixes{"урок", "лекция", "лекція", "занятие", "заняття",
    "тема", "видео", "відео", "lesson", "lecture", "unit", "video", "№", "#"};

constexpr std::array<std::string_view, 6> video_extensions{".mp4", ".mov", ".mkv", ".avi", ".m4v", ".webm"};

std::string_view strip_extension(std::string_view title)
{
    for (const auto ending : video_extensions)
        if (title.size() > ending.size() && title.ends_with(ending))
            return title.substr(0, title.size() - ending.size());
    return title;
}

// A title without its leading number. Each field is the whole title if nothing else would be left.
struct stripped_title
{
    std::string_view unnumbered; // drops only a clear ordinal: "1.2 loops", "3) loops", "lesson 3 loops"
    std::string_view digitless;  // also drops a possible ordinal: "3 errors"
};

stripped_title strip_leading_number(std::string_view title)
{
    auto rest = title;
    for (const auto word : number_prefixes)
        if (rest.starts_with(word)) {
            rest = base::trimmed(rest.substr(word.size()));
            break;
        }
    bool is_clear_ordinal = rest.size() < title.size();
    const auto end = std::min(rest.find_first_not_of("0123456789._"), rest.size());
    const auto number = rest.substr(0, end);
    rest.remove_prefix(end);
    const auto separator_length = std::min(rest.find_first_not_of(" ):-"), rest.size());
    // The number must be set off from the title: the "3" of "3d" is not a lesson's number.
    const bool is_separated = separator_length > 0 || number.ends_with('.') || number.ends_with('_');
    is_clear_ordinal = is_clear_ordinal || number.find_first_not_of(digits) != number.npos ||
                       rest.substr(0, separator_length).find_first_not_of(' ') != rest.npos;
    rest.remove_prefix(separator_length);
    if (number.find_first_of(digits) != 0 || !is_separated || rest.empty())
        return {title, title};
    return {is_clear_ordinal ? rest : title, rest};
}

std::set<std::int64_t> find_in_index(
    const std::map<std::string, std::set<std::int64_t>>& index, std::string_view title)
{
    const auto found = index.find(input::fold_without_punctuation(title));
    return found == index.end() || found->first.empty() ? std::set<std::int64_t>() : found->second;
}

} // namespace

lesson_titles::lesson_titles(const std::vector<lesson>& structure)
{
    for (const auto& lesson : structure) {
        if (lesson.is_removed)
            continue;
        const auto title = input::fold_for_comparison(lesson.title);
        const auto parts = strip_leading_number(title);
        full_titles_[input::fold_without_punctuation(title)].insert(lesson.id);
        unnumbered_[input::fold_without_punctuation(parts.unnumbered)].insert(lesson.id);
        digitless_[input::fold_without_punctuation(parts.digitless)].insert(lesson.id);
    }
}

std::set<std::int64_t> lesson_titles::find_by_title(std::string_view title) const
{
    const auto folded = input::fold_for_comparison(title);
    for (const auto candidate : {std::string_view(folded), strip_extension(folded)}) {
        const auto parts = strip_leading_number(candidate);
        // A number that may be a part of the title is left out on one side only: "3 errors" is not "5 errors".
        for (auto found :
            {find_in_index(full_titles_, candidate), find_in_index(unnumbered_, parts.unnumbered),
                find_in_index(unnumbered_, parts.digitless), find_in_index(digitless_, parts.unnumbered)})
            if (!found.empty())
                return found;
    }
    return {};
}

} // namespace coursegate::web_gateway
