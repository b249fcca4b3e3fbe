// Stores the responses to calls in the buyers' rows. It changes no grant: the caller plans the students again in the same
// transaction.
#pragma once

#include "coursegate/db/pool.hpp"
#include "storage/calls/call.hpp"

#include <set>
#include <vector>

namespace coursegate::boomstream_grant {

// The courses whose keys were recorded as working, and as rejected.
struct key_health_changes
{
    std::set<std::int64_t> healthy, rejected;
};

// Waits for the students' locks. The keys of `recently_healthy` courses are not recorded as working again, because a
// write for every successful call would update their rows too often.
key_health_changes save_call_results(db::transaction& tx, const std::vector<call_outcome>& results,
    const std::set<std::int64_t>& recently_healthy);

} // namespace coursegate::boomstream_grant
