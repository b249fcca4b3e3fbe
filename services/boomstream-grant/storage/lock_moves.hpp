// Moves the students who had a video before it had a lock. Pages use the old grant until the new one is
// confirmed, so nobody loses a video on the way.
//
//   live, in the author's group
//   may_move  →  each open lesson gets a grant in its lock, in the backfill lane, and without an event
//   closing   →  all are confirmed. The old buyer stays until the student has watched again, or for 30 days.
//                It goes at once when one of the student's lessons in the course closes.
//
// One buyer of a course goes first, and counts only when Boomstream's list has it. The next batch begins when all
// moves of the last are confirmed. If the list lacks that buyer, or if any move is answered with another code than
// the one sent, the lock gets the problem `move_failed`: the course's moves stop, and the author is told. When the
// author asks for locks again, they begin again with one buyer.
//
// A crash before the commit changes nothing; after it the students are marked. A crash between a call and its
// stored answer leaves the call unknown, and the list decides, as for all calls.
#pragma once

#include "storage/settlement.hpp"

namespace coursegate::boomstream_grant {

// Makes the deletion of old buyers due whose time has come.
void end_former_buyers(db::transaction& tx);

// Lets students move who have about `at_once` open videos together.
void move_buyers_to_locks(db::transaction& tx, int at_once);

// Boomstream's list has these buyers: their courses' other moves may go out.
void note_moved_to_lock(db::transaction& tx, const flights& f);

// Boomstream did not take these buyers' codes: ends their calls and stops their courses' moves.
void stop_lock_moves(db::transaction& tx, const flights& f);

} // namespace coursegate::boomstream_grant
