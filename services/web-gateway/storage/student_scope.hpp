// Which people a staff member may see.
#pragma once

#include "domain/staff_permissions.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// Staff with sees_all see everybody. Authors see their contacts: the users whom Stepik lists in their courses, whom they
// created, and those of accounts.v_contacts, such as buyers and ticket holders. Of the last they see only email and
// name, and have no power over the account. In SQL: accounts.students_in_scope(everybody, courses, creator).
struct student_scope
{
    bool everybody = false;
    std::vector<std::int64_t> courses;
    std::string creator; // the author's name in the audit log
};

inline const student_scope whole_school{.everybody = true, .courses = {}, .creator = {}};

student_scope scope_of(const staff_member& staff);

} // namespace coursegate::web_gateway
