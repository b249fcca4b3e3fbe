#include "domain/staff_permissions.hpp"

#include "coursegate/site/request_error.hpp"

namespace coursegate::web_gateway {

void require_rule_permission(const staff_rights& rights, courses::rule_kind rule)
{
    if (properties_of(rule).is_admin_only && !rights.changes_all)
        throw request_error(error_kind::forbidden, slug::forbidden,
            "Only an admin can unlock lessons for everyone with an account. Use on_enrollment to unlock them "
            "for all enrolled students.",
            "rule");
}

} // namespace coursegate::web_gateway
