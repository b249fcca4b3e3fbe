// One attempt at the duplicate email probe (storage/calls/duplicate_email_probes.hpp): adds two test buyers with one
// address, looks for both in the list, stores the result, and deletes them.
//
// The two codes follow from the course and the subscription. So an attempt that is interrupted anywhere is retried
// with the same buyers, and none stays behind. Once the result is stored, only the deletion is retried.
#pragma once

#include "handlers/workers/workers.hpp"

namespace coursegate::boomstream_grant {

// Makes one attempt, if a probe is due. Returns how long to wait before the next.
async::task<std::chrono::microseconds> run_next_email_probe(worker_context& context, workers& grant_workers);

} // namespace coursegate::boomstream_grant
