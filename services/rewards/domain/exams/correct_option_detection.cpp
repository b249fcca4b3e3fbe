#include "domain/exams/correct_option_detection.hpp"

#include "domain/exams/string_utils.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>

namespace coursegate::rewards {
namespace {

using base::trimmed;

constexpr auto correct_marks = std::to_array<std::string_view>({"✓", "✔️", "✔", "✅", "☑", "[x]", "[X]", "[х]",
    "(+)", "(*)", "(correct)", "(right)", "(верно)", "(верный)", "(верный ответ)", "(правильно)",
    "(правильный)", "(правильный ответ)", "(правильна)", "(правильна відповідь)"});

std::optional<std::size_t> option_label_index(std::string_view label, const std::vector<std::string>& labels)
{
    if (const auto own = std::find(labels.begin(), labels.end(), label); own != labels.end())
        return static_cast<std::size_t>(own - labels.begin());
    // B and В look alike, but one is the second letter and the other the third.
    const bool has_letters = !labels.empty() && option_letter_index(labels[0]);
    if (has_letters && (label == "b" || label == "в"))
        return std::nullopt;
    auto rest = label;
    if (const auto digits = consume_digits(rest); rest.empty() && !digits.empty() && digits.size() < 3)
        return static_cast<std::size_t>(std::stoi(std::string(digits)) - 1);
    return option_letter_index(label);
}

std::vector<std::size_t> match_by_position(
    std::string text, const std::vector<option>& options, const std::vector<std::string>& labels)
{
    const auto count = options.size();
    // "b) Paris" repeats the option after its label.
    const auto end = std::min(text.find_first_of(" ).:"), text.size());
    if (const auto position = option_label_index(text.substr(0, end), labels).value_or(count);
        position < count && input::fold_without_punctuation(text.substr(end)) ==
                                input::fold_without_punctuation(options[position].text))
        return {position};
    std::ranges::replace_if(text, [](char c) { return std::string_view(",;.()").contains(c); }, ' ');
    std::vector<std::size_t> out;
    for (const auto word : split(text, " ")) {
        if (word.empty() || word == "и" || word == "і" || word == "та" || word == "and")
            continue;
        out.push_back(option_label_index(word, labels).value_or(count));
        if (out.back() >= count)
            return {};
    }
    return out;
}

std::vector<std::size_t> match_by_text(std::string_view answer, const std::vector<option>& options)
{
    const auto find = [&](std::string_view text) {
        auto found = std::ranges::find(options, text, &option::text);
        const auto key = input::fold_for_comparison(trimmed(text, " .;"));
        if (found == options.end())
            found = std::ranges::find(options, key,
                [](const option& option) { return input::fold_for_comparison(trimmed(option.text, " .;")); });
        return text.empty() ? options.size() : static_cast<std::size_t>(found - options.begin());
    };
    for (const std::string_view separator : {"\n", ";", "|", ", "}) {
        const auto parts = split(answer, separator);
        std::vector<std::size_t> out;
        if (parts.size() <= options.size())
            for (const auto part : parts)
                out.push_back(find(trimmed(part)));
        if (!out.empty() && std::ranges::count(out, options.size()) == 0)
            return out;
    }
    return {};
}

// "100 200" and "192.168.100.200". In "100 000" and "1 500" the groups are plainly those of one number.
bool may_be_number_list(std::string_view answer)
{
    return std::ranges::any_of(std::array{" ", ",", "."}, [&](std::string_view separator) {
        const auto groups = split(trimmed(answer), separator);
        return groups.size() > (separator == " " ? 1U : 2U) && std::ranges::all_of(groups, [](auto group) {
            return !group.starts_with('0') && consume_digits(group).size() == 3 && group.empty();
        });
    });
}

} // namespace

std::optional<std::size_t> option_letter_index(std::string_view letter)
{
    constexpr auto cyrillic = std::to_array<std::string_view>({"а", "б", "в", "г", "д", "е", "ж", "з"});
    if (letter.size() == 1 && letter[0] >= 'a' && letter[0] <= 'l')
        return static_cast<std::size_t>(letter[0] - 'a');
    if (letter == "с") // typed for the Latin c
        return 2;
    const auto found = std::ranges::find(cyrillic, letter);
    return found == cyrillic.end() ? std::nullopt : std::optional<std::size_t>(found - cyrillic.begin());
}

bool strip_correct_mark(std::string& text)
{
    for (const auto mark : correct_marks) {
        const std::string_view all = text;
        // "a[x]" is code, so a mark in brackets stands apart.
        const std::string gap = mark[0] == '[' || mark[0] == '(' ? " " : "";
        const bool is_first = all.starts_with(std::string(mark) + gap);
        if (all.size() > mark.size() && (is_first || all.ends_with(gap + std::string(mark)))) {
            text = std::string(trimmed(all.substr(is_first ? mark.size() : 0, all.size() - mark.size())));
            return true;
        }
    }
    return false;
}

void mark_starred_options(std::vector<option>& options)
{
    auto marked = options;
    for (auto& option : marked) {
        const std::string text = option.text;
        const auto size = text.size();
        const auto is_sign = [](char c) { return c == '*' || c == '+'; };
        if (size > 4 && text.starts_with("**") && text.ends_with("**"))
            option = {text.substr(2, size - 4), true};
        else if (size > 1 && is_sign(text[0]) && text[1] != text[0])
            option = {text.substr(1), true};
        else if (size > 1 && is_sign(text.back()) && text[size - 2] != text.back()) // "C++" has no mark
            option = {text.substr(0, size - 1), true};
    }
    if (!std::ranges::all_of(marked, &option::is_correct))
        options = std::move(marked);
}

answer_matches match_answer_to_options(
    std::string_view answer, const std::vector<option>& options, const std::vector<std::string>& labels)
{
    if (options.size() >
        max_options_read) // the question is rejected anyway, and comparing all texts takes long
        return {};
    return {match_by_position(input::fold_for_comparison(answer), options, labels),
        match_by_text(answer, options)};
}

void mark_correct_options(
    question_draft& draft, const std::vector<std::size_t>& right, std::string_view answer)
{
    for (const auto position : right)
        draft.parsed.options[position].is_correct = true;
    const bool is_ambiguous_letter =
        input::fold_for_comparison(answer) == "b" ||
        (input::fold_for_comparison(answer) == "в" && draft.parsed.options.size() > 2);
    if (right.empty())
        draft.error = {
            std::string(
                is_ambiguous_letter
                    ? texts::msg(
                          "The answer “{answer}” could be the Latin B or the Cyrillic В. Use the same letter as the "
                          "option.")
                    : texts::msg("The answer “{answer}” does not match any option.")),
            {{"answer", input::clean_text(answer)}}};
}

void set_short_answer(question_draft& draft, std::string_view answer)
{
    const auto parts = split(answer, " | ");
    set_accepted_answers(draft.parsed, {parts.begin(), parts.end()});
    if (draft.parsed.kind == question_kind::number && may_be_number_list(answer))
        draft.reject(
            {std::string(texts::msg(
                 "“{answer}” could be one number or several. Remove the separators, or create a short-answer question.")),
                {{"answer", std::string(answer)}}});
}

} // namespace coursegate::rewards
