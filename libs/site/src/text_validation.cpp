#include "coursegate/site/text_validation.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::site {
namespace {

std::string require_max_length(std::string text, const std::string& field, std::size_t limit)
{
    if (!is_utf8(text))
        throw invalid(field, "Must be valid UTF-8 text.");
    if (utf8_length(text) > limit)
        throw validation_error(field, texts::msg("This text is too long. The limit is {max} characters."),
            {{"max", std::to_string(limit)}});
    return text;
}

} // namespace

request_error validation_error(
    std::string field, std::string_view text, std::vector<std::pair<std::string, std::string>> args)
{
    input::error_message message;
    message.text = text;
    message.values = std::move(args);
    return invalid(std::move(field), std::move(message));
}

std::string validate_form_line(std::string_view text, const std::string& field, std::size_t limit)
{
    return require_max_length(input::clean_text(text), field, limit);
}

} // namespace coursegate::site
