// Course team limits and valid combinations of permissions.
#pragma once

#include "domain/site_namespace.hpp"

#include "coursegate/site/staff_rights.hpp"

#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr int max_team_members = 50;     // of a course
inline constexpr int max_team_invitations = 20; // of a course, open at the same time

// `sales` and its sub-permissions, which apply to all courses of the seller who granted them.
bool is_seller_permission(right permission);

// Throws `request_error` naming "rights" for an empty list, an unknown permission, or a sub-permission without its
// parent.
std::set<right> parse_permissions(const std::vector<std::string>& names);
std::vector<std::string> permission_names(const std::set<right>& rights);

} // namespace coursegate::web_gateway
