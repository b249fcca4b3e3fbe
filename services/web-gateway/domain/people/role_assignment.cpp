#include "domain/people/role_assignment.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

role_assignment parse_role_assignment(std::string_view role, std::optional<std::int64_t> course_id)
{
    if (role == role::student)
        throw invalid("role", "The student role cannot be assigned or removed.");
    site::validate_one_of(role, "role", {role::grantable.begin(), role::grantable.end()});
    if (role == role::author && !course_id)
        throw request_error(
            error_kind::invalid, slug::missing_field, "The author role requires a course.", "course_id");
    if (role != role::author && course_id)
        throw invalid("course_id", "Only the author role can have a course.");
    role_assignment out;
    out.role = std::string(role);
    if (course_id)
        out.course_id = validate_id(*course_id, "course_id");
    return out;
}

} // namespace coursegate::web_gateway
