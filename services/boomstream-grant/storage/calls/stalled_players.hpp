// When a student's player does not start, we repeat addbuyer with the same code. That restores a buyer that Boomstream
// has lost, and the response says how many devices are left. If the student asks for help, it happens at most once a
// minute; if the page reports it by itself, at most once an hour, as backfill. The repeat is an ordinary due call
// (call.hpp), so it is retried after a crash, and a revocation that comes first turns it into a deletion.
//
// What else a repeat does at Boomstream is unknown. If it ever adds devices or returns another code, the subscription
// gets updatebuyer instead from then on. A repeat that has failed is retried as updatebuyer, too.
#pragma once

#include "coursegate/db/pool.hpp"
#include "storage/calls/call.hpp"

namespace coursegate::boomstream_grant {

// Makes the calls of the lesson's buyers due, and has its videos checked. Locks the student.
void repair_playback(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id,
    std::int64_t lesson_id, call_priority priority);

// Stores the devices that the responses report, and stops repeats that have had a side effect. The caller has locked
// the students.
void record_repeated_calls(db::transaction& tx, const std::vector<call_outcome>& results);

// Ends the requests of stalled players: as done once Boomstream has confirmed their buyers and their videos are
// checked, or as refused if it has not confirmed a buyer in time.
void finish_playback_requests(db::transaction& tx);

} // namespace coursegate::boomstream_grant
