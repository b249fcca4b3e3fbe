// Roles as they are given and taken away.
#pragma once

#include "domain/names.hpp"

#include "coursegate/site/role.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::web_gateway {

struct given_role
{
    std::string role;
    std::optional<std::int64_t> course_id{}; // with "author", and only there

    auto operator<=>(const given_role&) const = default;
};

// Throws `refused` (invalid_value, missing_field) naming role or course_id.
given_role checked_role(std::string_view role, std::optional<std::int64_t> course_id);

} // namespace coursegate::web_gateway
