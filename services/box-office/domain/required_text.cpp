#include "domain/required_text.hpp"

#include "coursegate/site/text_validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {

using texts::msg;

std::string validate_required_text(const std::string& text, const std::string& field, std::size_t limit)
{
    auto out = site::validate_form_line(text, field, limit);
    if (out.empty())
        throw site::validation_error(field, msg("This field is required."));
    return out;
}

} // namespace coursegate::box_office
