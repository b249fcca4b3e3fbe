// Locks a batch of students, and loads all that their plans need.
#pragma once

#include "storage/planning/student_rows.hpp"

namespace coursegate::boomstream_grant {

struct claimed_students
{
    student_batch batch;
    std::vector<base::uuid> user_ids; // all that were taken from the queue, even those without an account
    bool is_full = false;             // the limit was reached, so there may be more
    bool has_locked_students = false; // another transaction holds some, so they were left for the next round
};

// Takes up to `limit` marked students that no other worker has, and locks them until the transaction ends. It never waits
// for a student's lock.
claimed_students claim_dirty_students(
    db::transaction& tx, settings_cache& settings, call_priority priority, int limit);

// For students whom this transaction has locked to store responses. Their rows in reconcile_queue stay.
student_batch load_locked_students(
    db::transaction& tx, settings_cache& settings, const std::vector<base::uuid>& user_ids);

} // namespace coursegate::boomstream_grant
