#include "coursegate/site/choice.hpp"

#include "coursegate/site/request_error.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace coursegate::site {

std::string validate_one_of(
    std::string_view text, const std::string& field, const std::vector<std::string_view>& accepted)
{
    if (std::ranges::find(accepted, text) == accepted.end())
        throw invalid(field, fmt::format("Must be one of {}.", fmt::join(accepted, ", ")));
    return std::string(text);
}

} // namespace coursegate::site
