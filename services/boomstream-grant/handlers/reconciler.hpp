// One transaction of a worker: take dirty students, compute and write their plans, and claim calls that may
// go out at once.
//
// Crash before the commit: the students are still dirty, and nothing is claimed. Crash after the commit: the
// claimed calls are rows with a request_deadline, see storage/provider_call_queue.hpp.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/course_settings.hpp"
#include "storage/provider_call_queue.hpp"

#include <chrono>
#include <vector>

namespace coursegate::boomstream_grant {

struct round_result
{
    std::vector<call> calls;               // claimed: to be made now
    int students = 0;                      // reconciled
    std::vector<confirmation> confirmed;   // without a call
    std::vector<cached_settings> settings; // read in this round; cache them after the commit
    bool more_students = false;
    bool has_locked_students = false; // try again in a moment
    bool more_calls = false;          // due, and no permit was left for them
    bool has_due_fresh_calls = false; // due in the fresh queue, whichever queue ran this round
    bool is_paused = false;           // an operator has paused writes to Boomstream
};

// Whether calls that were due before are claimed, too.
enum class due_calls
{
    no,
    yes, // the calls of this round's students then join the queue, so that they can't take another course's turn
};

// `permits`: calls that may be claimed.
round_result reconcile_round(db::transaction& tx, settings_cache& cache, const base::keyring& keys,
    call_priority priority, int max_students, int permits, due_calls older,
    std::chrono::milliseconds claim_duration, const fair_scheduler& scheduler = {},
    course_limiter limiter = {}, const std::string& placeholder_domain = default_placeholder_domain);

} // namespace coursegate::boomstream_grant
