// The backoff between retries of a Boomstream call.
#pragma once

#include <chrono>

namespace coursegate::boomstream_grant {

// Backoff before the n-th retry (n = 1, 2, …) of a call that Boomstream rejected: 2 s, doubling, at most an hour.
// `jitter` (0 to 1) shortens it by up to a quarter, so that calls that failed together are not retried together.
std::chrono::milliseconds backoff_after_rejection(int failures, double jitter);

// The same for a call that never reached Boomstream (no connection, circuit open): 500 ms, doubling, at most 30 s.
// This does not count as an attempt.
std::chrono::milliseconds backoff_after_unsent(int unsent_count, double jitter);

} // namespace coursegate::boomstream_grant
