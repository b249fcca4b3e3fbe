// Moves the students who had a video before it had a lock. Pages use the old grant until the new one is
// confirmed, so nobody loses a video on the way.
//
//   live, in the author's group
//   may_move  →  each open lesson gets a grant in its lock, in the backfill lane, and without an event
//   closing   →  all are confirmed. The old buyer stays until the student has watched again, or for 30 days.
//                It goes at once when one of the student's lessons in the course closes.
//
// One student of a course goes first. The next batch begins when all moves of the last are confirmed, so a
// refusal stops the moves until a person has dealt with it. A crash before the commit changes nothing; after it
// the students are marked, and the rest is ordinary calls.
#pragma once

#include "coursegate/db/pool.hpp"

namespace coursegate::boomstream_grant {

// Makes the deletion of old buyers due whose time has come.
void end_former_buyers(db::transaction& tx);

// Lets students move who have about `at_once` open videos together.
void move_buyers_to_locks(db::transaction& tx, int at_once);

} // namespace coursegate::boomstream_grant
