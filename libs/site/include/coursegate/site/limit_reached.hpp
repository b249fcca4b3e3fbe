// The error for an exceeded storage or sending quota (docs/reference/limits.md).
#pragma once

#include "coursegate/site/request_error.hpp"

namespace coursegate::site {

namespace slug {
inline constexpr std::string_view limit_reached = "limit_reached";
} // namespace slug

// 409. `advice` names the limit, and says what to do.
inline request_error limit_reached(std::string field, input::error_message advice)
{
    request_error out(error_kind::conflict, slug::limit_reached, advice.in_english(), std::move(field));
    out.set_user_message(std::move(advice));
    return out;
}

} // namespace coursegate::site
