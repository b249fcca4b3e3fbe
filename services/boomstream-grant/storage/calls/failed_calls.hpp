// Calls that have had no effect: Boomstream has rejected them, or they have never reached it.
//
// It is not known what Boomstream does when a new buyer has an existing buyer's email address. It may create a second
// buyer, replace the code, or keep the old code. In the last case the student is added again with a generated address.
// If the code still differs, the call waits for a person.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "storage/calls/call.hpp"

#include <vector>

namespace coursegate::boomstream_grant {

// Makes them due again after a backoff, unless only a person can help. The transaction must hold the students' locks.
void record_failed_calls(db::transaction& tx, const std::vector<const call_outcome*>& results);

} // namespace coursegate::boomstream_grant
