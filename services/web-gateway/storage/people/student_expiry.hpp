// accounts.student_expiries: the access expiry that staff set for one student in one course. courses::end_of_access() says
// how it relates to the course's end and to what the student has bought.
#pragma once

#include "domain/people/imported_access.hpp"
#include "domain/staff_permissions.hpp"
#include "storage/audit_log.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/courses/student_facts.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace coursegate::web_gateway {

// The student's facts in a course that the staff member sees. Throws `request_error` (not_found) for a student out of
// scope, and for a course that is not the student's.
courses::student_course require_student_course(
    db::transaction& tx, const staff_member& staff, const base::uuid& user_id, std::int64_t course_id);

// Sets the end, or removes it if `until` is empty, with its audit row and entitlement_changed. A crash before COMMIT
// changes nothing; after it, the outbox has the event. The same end again changes nothing. Returns the facts after the
// change. Throws `request_error`: as require_student_course(); forbidden; invalid (naming "access_until") for an end
// outside the years 2000 to 2099.
courses::student_course set_student_expiry(db::transaction& tx, const staff_member& staff, const actor& by,
    const base::uuid& user_id, std::int64_t course_id, const std::optional<base::time_point>& until);

// Has an entry for each of `users`.
std::map<base::uuid, stored_expiry> load_student_expiries(
    db::transaction& tx, const std::vector<base::uuid>& users, std::int64_t course_id);

// Applies plan_imported_access(), and returns whether the end has changed. The student need not be enrolled yet.
bool import_student_expiry(db::transaction& tx, const actor& by, const base::uuid& user_id,
    std::int64_t course_id, const std::optional<base::time_point>& until);

} // namespace coursegate::web_gateway
