// The input validation helpers of the billing namespace.
#pragma once

#include "domain/money.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/text_validation.hpp"

namespace coursegate::billing {

using site::validate_form_line;
using site::validation_error;

// Throws `request_error` naming `field`.
inline currency validate_currency(std::string_view code, const std::string& field)
{
    return parse_currency(
        site::validate_one_of(code, field, {"RUB", "UAH", "USD", "EUR", "USDT", "TON", "XTR"}))
        .value();
}

} // namespace coursegate::billing
