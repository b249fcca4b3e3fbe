// Periodic steps that need only the database. Each is short; main.cpp says how often it runs.
#pragma once

#include "handlers/workers/worker_context.hpp"

namespace coursegate::boomstream_grant {

// These three mark students for the workers.
async::task<void> enqueue_unfinished_students(worker_context& context);
// Expired access closes at Boomstream within 10 s.
async::task<void> enqueue_due_students(worker_context& context);
// Covers all students within an hour. The broker may have lost events before `receiving_since`, so a student who was
// last reconciled earlier does not wait that long.
async::task<void> enqueue_stale_students(worker_context& context, base::time_point receiving_since = {});

async::task<void> request_daily_audits(worker_context& context);
async::task<void> retry_rejected_calls(worker_context& context);
async::task<void> update_student_counts(worker_context& context); // of each video
async::task<void> report_health(worker_context& context);         // health rows and gauges

} // namespace coursegate::boomstream_grant
