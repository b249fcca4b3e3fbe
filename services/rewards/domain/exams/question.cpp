#include "domain/exams/question.hpp"

#include "coursegate/input/unicode_properties.hpp"

#include <algorithm>
#include <array>

namespace coursegate::rewards {
namespace {

constexpr std::array<std::string_view, 4> question_kind_names{"one", "several", "text", "number"};
constexpr std::array<std::string_view, 5> option_order_names{
    "shuffled", "fixed", "latin", "cyrillic", "digits"};

} // namespace

std::string_view to_string(question_kind kind)
{
    return question_kind_names.at(static_cast<std::size_t>(kind));
}

std::optional<question_kind> parse_question_kind(std::string_view name)
{
    const auto found = std::find(question_kind_names.begin(), question_kind_names.end(), name);
    if (found == question_kind_names.end())
        return std::nullopt;
    return static_cast<question_kind>(found - question_kind_names.begin());
}

std::string_view to_string(option_order order)
{
    return option_order_names.at(static_cast<std::size_t>(order));
}

std::optional<option_order> parse_option_order(std::string_view name)
{
    const auto found = std::ranges::find(option_order_names, name);
    if (found == option_order_names.end())
        return std::nullopt;
    return static_cast<option_order>(found - option_order_names.begin());
}

std::string option_label(option_order order, std::size_t index)
{
    if (order == option_order::digits)
        return std::to_string(index + 1);
    const std::u32string_view letters = order == option_order::latin      ? U"ABCDEFGHIJKLMNOPQRST"
                                        : order == option_order::cyrillic ? U"АБВГДЕЖЗИКЛМНОПРСТУФ"
                                                                          : U"";
    return index < letters.size() ? input::to_utf8(letters.substr(index, 1)) : "";
}

std::string labelled_option(const question& q, std::size_t index)
{
    const auto label = option_label(q.order, index);
    return (label.empty() ? "" : label + ") ") + q.options.at(index).text;
}

} // namespace coursegate::rewards
