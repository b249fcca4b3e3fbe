#include "coursegate/site/plain_text.hpp"

#include "coursegate/input/safe_link.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/mustache.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::site {
namespace {

// The link in a word, without the brackets and the punctuation of the sentence around it; empty if there is none.
std::string_view link_in_word(std::string_view word)
{
    word.remove_prefix(std::min(word.find_first_not_of('('), word.size()));
    const auto* const punctuation = word.find('(') == word.npos ? ".,;:!?)" : ".,;:!?";
    word = word.substr(0, word.find_last_not_of(punctuation) + 1);
    return input::is_safe_link(word) ? word : std::string_view();
}

} // namespace

std::string validate_plain_text(std::string_view text, const std::string& field, std::size_t limit)
{
    if (!is_utf8(text))
        throw invalid(field, "Must be valid UTF-8 text.");
    auto out = input::clean_lines(text);
    if (out.empty())
        throw invalid(field, input::error_message{std::string(texts::msg("Enter some text first.")), {}});
    if (utf8_length(out) > limit)
        throw invalid(
            field, input::error_message{
                       std::string(texts::msg("This text is too long. The limit is {max} characters.")),
                       {{"max", std::to_string(limit)}}});
    return out;
}

std::string plain_text_to_html(std::string_view text)
{
    std::string out;
    while (!text.empty()) {
        const auto word = text.substr(0, std::max<std::size_t>(text.find_first_of(" \n"), 1));
        text.remove_prefix(word.size());
        const auto link = link_in_word(word);
        if (link.empty()) {
            append_html(out, word);
            continue;
        }
        const auto begin = word.find(link);
        std::string escaped_link;
        append_html(escaped_link, link);
        append_html(out, word.substr(0, begin));
        out += "<a href=\"" + escaped_link + "\" rel=\"nofollow noreferrer\">" + escaped_link + "</a>";
        append_html(out, word.substr(begin + link.size()));
    }
    return out;
}

} // namespace coursegate::site
