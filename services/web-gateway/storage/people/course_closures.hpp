// accounts.course_closures: the courses that staff have closed for one student.
//
// A change, its audit row and entitlement_changed are written in the caller's transaction. A crash before COMMIT changes
// nothing; after it, pages already read the row, and the outbox has the event for boomstream-grant.
#pragma once

#include "domain/staff_permissions.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// The student reads `by.message_to_student`. Closing a closed course only replaces that message. Reopening notifies the
// student. Both functions throw `request_error`: as require_student_course(), and forbidden.
void close_course(db::transaction& tx, const staff_member& staff, const actor& by, const base::uuid& user_id,
    std::int64_t course_id);
void reopen_course(db::transaction& tx, const staff_member& staff, const actor& by, const base::uuid& user_id,
    std::int64_t course_id);

// The other courses whose codes play videos of this one for the student, even while this one is closed.
std::vector<std::int64_t> list_courses_sharing_videos(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id);

// The IDs of the orders that give the student present or future access in the course, and have money left to refund.
std::vector<std::string> list_paid_orders(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id);

} // namespace coursegate::web_gateway
