// The transactions that plan students. A round plans the students whom events have marked, and claims the calls that are
// due. A settlement stores what has become of calls, and plans their students again.
//
// A crash before a round's commit leaves its students marked and nothing claimed. After that commit, the calls' rows take
// over: see storage/calls/call.hpp.
#pragma once

#include "storage/calls/call_results.hpp"
#include "storage/calls/claim_calls.hpp"

namespace coursegate::boomstream_grant {

struct round_result
{
    claimed_calls claimed; // to be sent after the commit
    bool more_students = false;
    bool has_locked_students = false; // try again in a moment
};

// Takes the students and the calls from the queue `options.priority`.
round_result reconcile_round(db::transaction& tx, settings_cache& settings, const base::keyring& keys,
    int max_students, claim_options options);

// `recently_healthy` and the result are those of save_call_results().
key_health_changes settle_calls(db::transaction& tx, settings_cache& settings, const base::keyring& keys,
    const std::vector<call_outcome>& results, const std::set<std::int64_t>& recently_healthy);

// The same for calls whose claim has expired without a response, except those of the `awaited` buyers
// (storage/calls/unconfirmed_calls.hpp). Returns how many are due again.
int settle_expired_calls(db::transaction& tx, settings_cache& settings, const base::keyring& keys,
    const std::vector<base::uuid>& awaited);

} // namespace coursegate::boomstream_grant
