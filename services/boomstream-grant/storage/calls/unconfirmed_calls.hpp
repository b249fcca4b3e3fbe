// Repeats calls whose outcome is unknown, and finds the other work of job_runner::poll_unresolved().
//
// After a crash or a lost response we do not know what Boomstream did, and until request_deadline the request may still
// be running there. Then the call is retried with the same code, as Boomstream's own plugin does. We do not look the
// buyer up in Boomstream's list instead, because that may have 50,000 entries. Until a call succeeds the buyer is
// uncertain: it is deleted at Boomstream if no longer needed, and added again if needed again.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

struct unresolved_work
{
    bool calls = false;   // some call's outcome is unknown
    bool courses = false; // some course's key is to be retried
    bool buyers = false;  // a request or a new buyer waits for data from Boomstream
};
unresolved_work find_unresolved_work(db::transaction& tx);
db::due_condition work_is_unresolved(); // any of it, for pool::wake_when

struct requeued_calls
{
    int count = 0;
    std::vector<base::uuid> user_ids; // These students are locked, and the caller plans them again.
};
// Makes the calls of unknown outcome due whose request_deadline has passed. A crash before the commit changes nothing.
// `awaited`: buyers whose responses this process has yet to receive or store. They are left out, because their
// request_deadline can pass while the database is slow, or when its clock is set forward.
requeued_calls requeue_unknown_outcome_calls(
    db::transaction& tx, const base::keyring& keys, const std::vector<base::uuid>& awaited);

} // namespace coursegate::boomstream_grant
