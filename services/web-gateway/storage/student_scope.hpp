// Which students a staff member may see.
#pragma once

#include "domain/staff.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// Staff with sees_all see everybody. An author sees the people whom Stepik lists in one of the author's
// courses, and the people whom the author created. Of other people with a grant in those courses the author
// sees only e-mail and name, because an author can give a grant to a stranger.
struct student_scope
{
    bool everybody = false;
    std::vector<std::int64_t> courses;
    std::string creator; // the author's name in the audit log
};

student_scope scope_of(const staff_member& who);

// For a row of access.v_grants: the student earned the grant by learning in the course; nobody gave it.
#define IS_EARNED(g) " " g ".entitled_by is null and " g ".cause not in ('manual', 'always') "

// The scope as SQL conditions on accounts.users u. The arguments name the statement's parameters that hold
// `everybody`, `courses` and `creator`.
#define IS_OWN_STUDENT(everybody, courses, creator)                                                          \
    " (" everybody "::boolean OR u.created_by = " creator                                                    \
    " or exists (select 1 from learning.v_enrolments e where e.stepik_user_id = u.stepik_user_id"            \
    "   and e.course_id = any (" courses "::bigint[])"                                                       \
    "   and (u.stepik_courses is null or e.course_id = any (u.stepik_courses)))"                             \
    " or exists (select 1 from access.v_grants g where g.user_id = u.id"                                     \
    "   and g.course_id = any (" courses "::bigint[]) and" IS_EARNED("g") "))"
#define STUDENT_IN_SCOPE(everybody, courses, creator)                                                        \
    " (" IS_OWN_STUDENT(                                                                                     \
        everybody, courses, creator) " or exists (select 1 from access.v_grants g where g.user_id = u.id"    \
                                     "   and g.course_id = any (" courses "::bigint[])))"

// The courses in which accounts.users u learns or has bought something. Gifts don't count: otherwise one
// author's invitation could keep the student's own author from helping.
#define COURSES_OF_STUDENT                                                                                   \
    " (select e.course_id from learning.v_enrolments e where e.stepik_user_id = u.stepik_user_id"            \
    "   and (u.stepik_courses is null or e.course_id = any (u.stepik_courses))"                              \
    " union select g.course_id from access.v_grants g where g.user_id = u.id and" IS_EARNED(                 \
        "g") " union select unnest(d.courses) from accounts.v_personal_data d where d.user_id = u.id) "

// Whether accounts.users u has ever signed in or linked an external account.
#define HAS_COME_IN                                                                                          \
    "exists (select 1 from accounts.audit_log a where a.target = 'user/' || u.id"                            \
    " and a.what in ('session.start', 'identity.link'))"

// Whether an author, not an admin, created accounts.users u.
#define IS_MADE_BY_AUTHOR                                                                                    \
    "(coalesce(u.created_by, '') like 'user/%' and not exists (select from accounts.user_roles r"            \
    " where 'user/' || r.user_id = u.created_by and r.role = 'admin'))"

} // namespace coursegate::web_gateway
