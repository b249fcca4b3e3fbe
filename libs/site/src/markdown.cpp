#include "coursegate/site/markdown.hpp"

#include "coursegate/input/safe_link.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::site {
namespace {

// Each visitor's page renders the text again. cmark 0.30 takes quadratic time for unclosed links and tags
// (CVE-2023-22484, CVE-2023-22486), and each ">" can be a quotation of its own.
constexpr std::ptrdiff_t max_brackets = 500;

} // namespace

std::string validate_markdown(std::string_view text, const std::string& field, std::size_t limit)
{
    if (!is_utf8(text))
        throw invalid(field, "Must be valid UTF-8 text.");
    auto out = input::clean_lines(text);
    if (utf8_length(out) > limit)
        throw validation_error(field, texts::msg("This text is too long. The limit is {max} characters."),
            {{"max", std::to_string(limit)}});
    if (std::ranges::count_if(out, [](char c) { return c == '[' || c == '<' || c == '>'; }) > max_brackets)
        throw validation_error(field,
            texts::msg("This text has too many brackets. Use at most {max} of “[”, “<” and “>” in total."),
            {{"max", std::to_string(max_brackets)}});
    return out;
}

bool is_web_url(std::string_view text)
{
    return input::is_safe_link(text) && text.find_first_of("<>\"") == text.npos;
}

} // namespace coursegate::site
