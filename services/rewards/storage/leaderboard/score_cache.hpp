// rewards.leaderboard_entries: the cache of every student's points, in the courses whose leaderboard is enabled.
//
// A row is always recalculated from scratch, so an event that comes twice, late or out of order changes nothing. A
// crash before COMMIT leaves the old row, and the event comes again. refresh_stale_scores() finds what no event
// reported.
//
// The table may be emptied at any time, because a timer calls refresh_stale_scores() every four seconds.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <vector>

namespace coursegate::rewards {

// Recalculates the points of these students (Stepik IDs). Does nothing if the leaderboard is disabled.
void recalculate_scores(
    db::transaction& tx, std::int64_t course_id, const std::vector<std::int64_t>& students);

// Has refresh_stale_scores() recalculate all students of the course. Their rows are shown meanwhile.
void invalidate_scores(db::transaction& tx, std::int64_t course_id);

// Counts up to 2,000 students of one course whose rows are missing, outdated, an hour old, or lack an exam or an
// account. False: there were none.
bool refresh_stale_scores(db::transaction& tx);

} // namespace coursegate::rewards
