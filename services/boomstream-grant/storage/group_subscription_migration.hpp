// Migrates students out of a group after the author has put its videos into a single subscription. Pages use the old
// grant until the new one is confirmed, so nobody loses a video on the way. The group's buyer goes through:
//
//   needs_migration_from_group →  set by the planner; lessons that unlock from now on use the single subscription
//   is_selected_for_migration  →  each unlocked lesson gets a grant there, in the backfill queue, and without an event
//   closing   →  all are confirmed. The old buyer stays until the student has watched again, or for 30 days.
//                It goes at once when one of the student's lessons in the course closes.
//
// One buyer of a course goes first, and counts only when Boomstream's list has it. The next batch begins when all
// migrations of the last are confirmed. If the list lacks that buyer, or if any migration returns a different code
// from the one sent, the course's migrations stop, and the author is notified. When the author tries again, they begin
// with one buyer.
//
// A crash before the commit changes nothing; after it the students are marked. A crash between a call and its stored
// response leaves the call unknown, and it is retried, like all calls.
#pragma once

#include "storage/call_settlement.hpp"

namespace coursegate::boomstream_grant {

// Schedules the deletion of old buyers whose grace period is over.
void retire_former_buyers(db::transaction& tx);

// Starts migrating a batch of students with about `limit` unlocked videos in total.
void start_group_migrations(db::transaction& tx, int limit);

// Boomstream's list has these buyers: their courses' other migrations may proceed.
void record_verified_migrations(db::transaction& tx, const call_attempts& f);

// Boomstream did not accept these buyers' codes: ends their calls and stops their courses' migrations.
void stop_group_migrations(db::transaction& tx, const call_attempts& f);

// Restarts a course's stopped migrations.
void retry_group_migrations(db::transaction& tx, std::int64_t course_id);

} // namespace coursegate::boomstream_grant
