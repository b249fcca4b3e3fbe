#include "domain/exams/question.hpp"

#include "coursegate/input/unicode_properties.hpp"

namespace coursegate::rewards {

std::string option_label(option_order order, std::size_t index)
{
    if (order == option_order::digits)
        return std::to_string(index + 1);
    const std::u32string_view letters = order == option_order::latin      ? U"ABCDEFGHIJKLMNOPQRST"
                                        : order == option_order::cyrillic ? U"АБВГДЕЖЗИКЛМНОПРСТУФ"
                                                                          : U"";
    return index < letters.size() ? input::to_utf8(letters.substr(index, 1)) : "";
}

std::string labelled_option(const question& question, std::size_t index)
{
    const auto label = option_label(question.order, index);
    return (label.empty() ? "" : label + ") ") + question.options.at(index).text;
}

} // namespace coursegate::rewards
