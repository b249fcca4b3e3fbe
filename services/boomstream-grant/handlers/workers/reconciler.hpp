// One transaction of a worker: take dirty students, compute and write their plans, and claim the calls that
// are due, whether this plan or an earlier one has queued them.
//
// Crash before the commit: the students are still dirty, and nothing is claimed. Crash after the commit: the
// claimed calls are rows with a request_deadline, see storage/calls/provider_call_queue.hpp.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/calls/provider_call_queue.hpp"
#include "storage/courses/course_settings.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

struct round_result
{
    claimed_calls claimed;                 // to be made after the commit
    std::vector<confirmation> confirmed;   // without a call
    std::vector<cached_settings> settings; // read in this round; cache them after the commit
    bool more_students = false;
    bool has_locked_students = false; // try again in a moment
};

// Takes the students and the calls from the queue `options.priority`.
round_result reconcile_round(db::transaction& tx, settings_cache& cache, const base::keyring& keys,
    int max_students, claim_options options);

} // namespace coursegate::boomstream_grant
