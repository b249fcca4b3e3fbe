#include "domain/exams/unsupported_content.hpp"

#include "domain/exams/question_validation.hpp"
#include "domain/exams/string_utils.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <cctype>

namespace coursegate::rewards {
namespace {

bool has_delimiters(std::string_view text, std::string_view open, std::string_view close)
{
    const auto offset = text.find(open);
    return offset != text.npos && text.find(close, offset + open.size() + 1) != text.npos;
}

bool is_alphanumeric_or(char c, std::string_view others)
{
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || others.find(c) != others.npos;
}

// "$x^2$" and "$$ x $$", but not the prices "$5 or $6" and "5$ or 6$", or the variables "$a.$b" and "$$a = $$b".
bool has_dollar_formula(std::string_view text, std::string_view sign)
{
    const auto parts = split(text, sign);
    for (std::size_t n = 1; n + 1 < parts.size(); ++n) {
        const auto before = parts[n - 1], inside = parts[n], after = parts[n + 1];
        if (contains_any(inside, {"\\frac", "\\sqrt", "\\cdot", "\\times", "\\sum", "^{"}))
            return true;
        if (inside.empty() || (!before.empty() && is_alphanumeric_or(before.back(), "")) ||
            (!after.empty() && is_alphanumeric_or(after[0], "_({")))
            continue;
        if (sign == "$$" || (inside[0] != ' ' && is_alphanumeric_or(inside.back(), ")]}|!") &&
                                inside.find('\n') == inside.npos))
            return true;
    }
    return false;
}

} // namespace

input::error_message formula_error()
{
    return error_message(texts::msg(
        "This question contains a formula, which exams cannot display. Write it as plain text, such as x^2 / 2. If it is code, put it between backticks."));
}

input::error_message media_error()
{
    return error_message(
        texts::msg("This question contains an image, a recording or a file. Exams support text only."));
}

input::error_message find_unsupported_content(std::string_view text)
{
    const auto parts = split(text, "`");
    std::string prose;
    for (std::size_t n = 0; n < parts.size(); ++n)
        prose += n % 2 == 0 || n + 1 == parts.size() ? parts[n] : " ";
    if (has_delimiters(prose, "![", "](") || contains_any(prose, {"![](", "@@PLUGINFILE@@"}))
        return media_error();
    const bool has_formula = has_dollar_formula(prose, "$$") || has_dollar_formula(prose, "$") ||
                             has_delimiters(prose, "\\(", "\\)") || has_delimiters(prose, "\\[", "\\]") ||
                             has_delimiters(prose, "[tex]", "[/tex]") ||
                             has_delimiters(prose, "\\begin{", "\\end{");
    return has_formula ? formula_error() : input::error_message();
}

} // namespace coursegate::rewards
