// One transaction of a worker: take dirty students, compute and write their plans, and claim calls that may
// go out at once.
//
// Crash before the commit: the students are still dirty, and nothing is claimed. Crash after the commit: the
// claimed calls are rows with an asked_until, see storage/calls.hpp.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/calls.hpp"
#include "storage/course_settings.hpp"

#include <chrono>
#include <vector>

namespace coursegate::boomstream_grant {

struct round
{
    std::vector<call> calls;             // claimed: to be made now
    int students = 0;                    // reconciled
    std::vector<confirmation> confirmed; // without a call
    std::vector<kept_settings> settings; // read in this round; cache them after the commit
    bool more_students = false;
    bool some_busy = false;        // try again in a moment
    bool more_calls = false;       // due, and no permit was left for them
    bool fresh_calls_wait = false; // due in the fresh lane, whichever lane ran this round
    bool is_paused = false;        // an operator has paused writes to Boomstream
};

// Whether calls that were due before are claimed, too.
enum class due_calls
{
    no,
    yes, // the calls of this round's students then join the queue, so that they can't take another course's turn
};

// `permits`: calls that may be claimed.
round reconcile_round(db::transaction& tx, settings_cache& known, const base::keyring& keys, lane way,
    int students, int permits, due_calls older, std::chrono::milliseconds asked_for,
    const fair_shares& shares = {});

} // namespace coursegate::boomstream_grant
