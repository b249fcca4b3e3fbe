// One attempt at a trial (storage/address_trials.hpp): adds two test buyers with one address, looks for both in the
// list, stores the result, and deletes them.
//
// The two codes follow from the course and the subscription. So an attempt that is cut off anywhere is repeated with
// the same buyers, and none stays behind. Once the result is stored, only the deletion is repeated.
#pragma once

#include "handlers/call_sequence.hpp"
#include "storage/address_trials.hpp"

namespace coursegate::boomstream_grant {

// Stores the outcome. Returns the failure that ended the attempt, if any. Throws base::dependency_down.
async::task<std::optional<refusal>> run_trial(
    const job_context& job, const base::keyring& keys, address_trial t);

} // namespace coursegate::boomstream_grant
