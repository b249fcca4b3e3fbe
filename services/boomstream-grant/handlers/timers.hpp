// Periodic steps that need only the database. Each is short; main.cpp says how often it runs.
#pragma once

#include "handlers/workers/worker_context.hpp"

namespace coursegate::boomstream_grant {

// Marks the students who have a request without an outcome, including requests whose event was lost.
async::task<void> enqueue_unfinished_students(worker_context& context);
// Marks the students whose recheck_at has come, so that expired access is revoked at Boomstream within 10 s.
async::task<void> enqueue_due_students(worker_context& context);
// Marks the students who have not been reconciled for an hour. The broker may have lost events before
// `receiving_since`, so those last reconciled before that time are marked sooner.
async::task<void> enqueue_stale_students(worker_context& context, base::time_point receiving_since = {});

async::task<void> request_daily_audits(worker_context& context);
async::task<void> retry_rejected_calls(worker_context& context);
async::task<void> update_student_counts(worker_context& context); // of each video
async::task<void> report_health(worker_context& context);         // health rows and gauges

} // namespace coursegate::boomstream_grant
