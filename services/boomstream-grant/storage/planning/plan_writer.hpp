// Stores the plans of a batch of students, with one statement for each kind of change.
#pragma once

#include "domain/plan/plan_student.hpp"
#include "storage/planning/student_rows.hpp"

namespace coursegate::boomstream_grant {

// The transaction must hold the students' locks. `plans` is by user. Their events go into the outbox, so they are
// published if and only if the transaction commits. Returns the queues in which calls have become due.
std::set<call_priority> write_plans(db::transaction& tx, const base::keyring& keys, student_batch& batch,
    const std::map<base::uuid, plan>& plans);

} // namespace coursegate::boomstream_grant
