#include "domain/exams/option_references.hpp"

#include "domain/exams/correct_option_detection.hpp"
#include "domain/exams/string_utils.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <array>

namespace coursegate::rewards {
namespace {

constexpr std::array labelled_orders{option_order::latin, option_order::cyrillic, option_order::digits};

// " both a and b ": each word stands between spaces, so " both " finds a word and " option" a word's beginning.
std::string spaced_words(std::string_view text)
{
    constexpr std::string_view separators = " ,;.:!?()[]\"'&+/*`-";
    std::string out = " ";
    for (const char c : input::fold_for_comparison(text) + " ")
        if (separators.find(c) == separators.npos)
            out += c;
        else if (!out.ends_with(' '))
            out += ' ';
    return out;
}

std::string folded_label(option_order order, std::size_t index)
{
    return input::fold_for_comparison(option_label(order, index));
}

bool mentions_options(std::string_view words)
{
    return contains_any(words, {" option", " answer", " choice", " correct ", " вариант", " ответ", " пункт",
                                   " верн", " варіант", " відповід", " правильн"});
}

bool mentions_position(std::string_view words)
{
    if (words.ends_with(" above ") || words.ends_with(" below "))
        return std::ranges::count(words, ' ') > 2; // alone, it is an exercise on prepositions
    if (contains_any(words,
            {" the above ", " of above ", " all above ", " the below ", " of the following ",
                " of the previous ", " the preceding ", " the former ", " the latter ", " first two ",
                " first three ", " last two ", " first and ", " second and ", " вышепереч", " вышеук",
                " вышеназ", " нижепереч", " перечисленн", " первые два ", " первое и ", " первый и ",
                " вищезаз", " вищепере", " вищевк", " вищенав", " перелічен", " перерахован", " перші дв"}))
        return true;
    return (mentions_options(words) || contains_any(words, {" both ", " neither ", " none ", " все ", " оба ",
                                                               " ничего ", " усі ", " всі ", " обидв"})) &&
           contains_any(words, {" above ", " below ", " previous ", " next ", " first ", " second ",
                                   " third ", " last ", " выше ", " ниже ", " предыдущ", " перв", " втор",
                                   " последн", " вище ", " нижче ", " попередн", " перш", " останн"});
}

bool names_label(const std::string& words, const std::string& label)
{
    return std::ranges::any_of(
        std::array{" option ", " options ", " choice ", " вариант ", " варианте ", " варіант ", " варіанті "},
        [&](const char* noun) { return words.find(noun + label + " ") != words.npos; });
}

// The question has its own list "A. …", "B. …", and "A and B" speaks of that.
bool lists_statements(std::string_view text, option_order order)
{
    const auto second = "\n" + option_label(order, 1);
    return contains_any(text, {second + ". ", second + ") "});
}

// Whether the option `index` has the labels of other options. Digits and single letters are often something else, so
// they need a telling word.
bool cites_labels(const question& question, std::size_t index, option_order order, bool is_own_order)
{
    // Further lines are mostly code.
    const auto words = spaced_words(split(question.options[index].text, "\n")[0]);
    const bool is_short = std::ranges::count(words, ' ') <= 5;
    const bool has_reference_word =
        mentions_options(words) ||
        contains_any(words, {" both ", " neither ", " only ", " same as ", " except ", " оба ", " только ",
                                " кроме ", " обидв", " лише ", " тільки ", " крім "});
    int cited = 0;
    for (std::size_t other = 0; other < question.options.size(); ++other) {
        const auto label = folded_label(order, other);
        if (names_label(words, label))
            return true;
        cited += other != index && words.find(" " + label + " ") != words.npos;
    }
    if (lists_statements(question.text, order) && !is_own_order)
        return false;
    if (order == option_order::digits && !is_own_order)
        return cited > 1 &&
               (has_reference_word || (is_short && contains_any(words, {" and ", " и ", " і ", " та "})));
    return cited > 1 || (cited == 1 && has_reference_word && is_short);
}

// GIFT and Stepik have no labels, so authors type them into the options.
bool has_typed_labels(const question& question, option_order order)
{
    for (std::size_t n = 0; n < question.options.size(); ++n) {
        const auto text = input::fold_for_comparison(question.options[n].text);
        const auto label = folded_label(order, n);
        if (!text.starts_with(label + ") ") && !text.starts_with(label + ". ") &&
            !text.starts_with("(" + label + ") "))
            return false;
    }
    return true;
}

} // namespace

option_order detect_option_order(const question& question, option_order declared_order)
{
    if (!question.is_multiple_choice() || question.options.size() < 2 ||
        question.options.size() > max_options)
        return option_order::shuffled;
    if (std::ranges::any_of(labelled_orders, [&](auto order) { return has_typed_labels(question, order); }))
        return option_order::fixed;
    const auto question_words = spaced_words(question.text);
    for (const auto order : labelled_orders)
        for (std::size_t n = 0; n < question.options.size(); ++n)
            if (cites_labels(question, n, order, order == declared_order) ||
                names_label(question_words, folded_label(order, n)))
                return declared_order == option_order::fixed ? order : declared_order;
    const bool has_position =
        contains_any(question_words, {" first option", " last option", " первый вариант",
                                         " последний вариант", " перший варіант", " останній варіант"}) ||
        std::ranges::any_of(question.options,
            [](const option& option) { return mentions_position(spaced_words(option.text)); });
    return has_position ? declared_order : option_order::shuffled;
}

void keep_option_references(question_draft& draft, const std::vector<std::string>& labels)
{
    auto& question = draft.parsed;
    auto declared_order = option_order::fixed;
    for (const auto order : labelled_orders)
        if (labels.size() > 1 && labels[1] == folded_label(order, 1)) // the first letters look alike
            declared_order = order;
    question.order = detect_option_order(question, declared_order);
    if (question.order == option_order::shuffled || question.order == option_order::fixed)
        return;
    bool has_gap = !std::ranges::is_partitioned(
        question.options, [](const option& option) { return !option.text.empty(); });
    for (std::size_t n = 0; n < labels.size(); ++n)
        has_gap = has_gap || option_letter_index(labels[n]).value_or(n) != n;
    if (has_gap)
        draft.reject(error_message(
            texts::msg("An option refers to other options, but one is missing or out of order.")));
}

} // namespace coursegate::rewards
