// Marks students dirty, to be reconciled again. A student who is marked already only moves up to a more urgent rank.
// Marking is idempotent, so it needs no inbox row: a redelivered message costs one more reconciliation. Every function
// wakes this process's workers after the commit, and returns how many students it has added or moved up.
#pragma once

#include "coursegate/db/pool.hpp"
#include "domain/grant_enums.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace coursegate::boomstream_grant {

// pool::on_commit topics.
inline constexpr const char* fresh_topic = "access.reconcile_queue.fresh";
inline constexpr const char* backfill_topic = "access.reconcile_queue.backfill";
inline constexpr const char* audits_topic = "access.audits";

constexpr const char* topic_of(call_priority queue)
{
    return queue == call_priority::fresh ? fresh_topic : backfill_topic;
}

struct dirty_pass
{
    std::int64_t stepik_user_id = 0;
    student_rank rank = student_rank::new_pass;
};

// Skips students without an account here; account_linked marks them later.
int mark_passes_dirty(db::transaction& tx, const std::vector<dirty_pass>& passes);

int mark_user_dirty(db::transaction& tx, const base::uuid& user_id, student_rank rank);
int mark_users_dirty(db::transaction& tx, const std::vector<base::uuid>& user_ids, student_rank rank);

struct dirty_student // an account, or somebody's enrollment in a course
{
    base::uuid user_id{}; // nil: an enrollment
    student_rank rank = student_rank::single_change;
    std::int64_t course_id = 0;
    std::int64_t stepik_user_id = 0;
};

// An enrollment is a single change unless the course's first sweep found it.
int mark_students_dirty(db::transaction& tx, const std::vector<dirty_student>& students);

// Marks all students affected by a course change, with backfill priority, and increments the course's version.
int mark_course_dirty(db::transaction& tx, std::int64_t course_id);
// Also increments the course's version, but marks only the students whose grant may not yet use another course's buyer
// (domain/plan/shared_buyers.hpp).
int mark_withheld_grants_dirty(db::transaction& tx, std::int64_t course_id, const std::string& subscription);

// Marks the students who use the same subscription in this course and in another.
int mark_shared_students_dirty(db::transaction& tx, std::int64_t course_id);

// Marks students who have requests without an outcome. (Due calls and calls of unknown outcome have their own
// lists, see storage/calls/call.hpp.)
int mark_unfinished_dirty(db::transaction& tx);

// Marks students whose recheck_at has come: an unlock date, or the start or end of an entitlement.
int mark_due_dirty(db::transaction& tx);

// Marks at most `limit` accounts not reconciled for `age` (or ever), oldest first. This is the fallback for
// lost events.
int mark_stale_dirty(db::transaction& tx, std::chrono::seconds age, int limit);

// How many students wait per queue: {fresh, backfill}, counted up to 100,000.
std::pair<int, int> count_dirty(db::transaction& tx);

extern const db::due_condition student_is_due;

// Wakes this process's worker of that queue after the commit.
void wake_queue(db::transaction& tx, call_priority queue);

} // namespace coursegate::boomstream_grant
