#include "domain/multiline_text.hpp"

#include "coursegate/base/text.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::fulfilment {
namespace {

using texts::msg;

site::request_error text_validation_error(
    const std::string& field, std::string_view text, std::size_t max_length)
{
    return site::invalid(
        field, input::error_message{std::string(text), {{"max", std::to_string(max_length)}}});
}

} // namespace

std::string validate_multiline_text(
    std::string_view text, const std::string& field, std::size_t max_length, std::size_t min_length)
{
    if (!site::is_utf8(text))
        throw site::invalid(field, "Must be valid UTF-8 text.");
    auto out = input::clean_lines(text);
    const auto length = site::utf8_length(out);
    if (length < min_length)
        throw text_validation_error(field, msg("This field is required."), max_length);
    if (length > max_length)
        throw text_validation_error(
            field, msg("This text is too long. The limit is {max} characters."), max_length);
    return out;
}

std::vector<std::string> non_empty_lines(std::string_view text)
{
    std::vector<std::string> out;
    while (!text.empty()) {
        const auto end = std::min(text.find('\n'), text.size());
        if (const auto line = base::trimmed(text.substr(0, end)); !line.empty())
            out.emplace_back(line);
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return out;
}

std::string truncate_text(std::string_view text, std::size_t max_length)
{
    const auto prefix = input::grapheme_prefix(text, max_length);
    return std::string(prefix) + (prefix.size() < text.size() ? "…" : "");
}

} // namespace coursegate::fulfilment
