// The backoff of a rejected call grows to an hour, and that of an unanswered one to 30 minutes. But the cause, such as
// a used-up quota or an outage, may end at any time. So one call of each course is tried early, and its success resumes
// the others. Both functions skip locked rows, and a crash only leaves calls to their backoff.
#pragma once

#include "coursegate/db/pool.hpp"
#include "storage/calls/call.hpp"

namespace coursegate::boomstream_grant {

// Makes the longest-waiting backed-off call of each course due. Call it about once a minute.
void retry_sample_calls(db::transaction& tx);

// If `results` has an addbuyer that succeeded at its third attempt or later, makes all backed-off calls of its course
// due.
void resume_rejected_calls(db::transaction& tx, const std::vector<call_outcome>& results);

} // namespace coursegate::boomstream_grant
