// The grant state machine, and the backoff between retries of a Boomstream call.
#pragma once

#include "domain/grant_enums.hpp"

#include <chrono>

namespace coursegate::boomstream_grant {

// All state transitions. The SQL that updates grants names the same states in its WHERE.
//
//   pending   → requested  the call is about to go out
//             → confirmed  the student is a buyer of the subscription already, no call needed
//             → failed     the call of another grant in the subscription was rejected, and waits for manual action
//             → revoked    a person closed the lesson before the call went out
//   requested → confirmed  Boomstream has confirmed the last buyer that the grant needs
//             → failed     Boomstream rejected the call
//             → pending    the call is to be retried, or another video's call is still to be made
//   failed    → pending    it may be retried: next_attempt_at has come, or staff fixed the cause
//             → requested  the same, with the call at once
//             → confirmed  another lesson's grant made the student a buyer of the subscription
//             → revoked    a person closed the lesson
//   confirmed → revoked    a person closed the lesson, and Boomstream has confirmed any deletion
//   revoked   → pending    a person granted it again
bool is_valid_transition(grant_state from, grant_state to);

// Backoff before the n-th retry (n = 1, 2, …) of a call that Boomstream rejected: 2 s, doubling, at most an hour.
// `spread` (0 to 1) is jitter that shortens it by up to a quarter, so that calls that failed together are not retried
// together.
std::chrono::milliseconds backoff_after_rejection(int failures, double spread);

// The same for a call that never reached Boomstream (no connection, circuit open): 500 ms, doubling, at most 30 s.
// This does not count as an attempt.
std::chrono::milliseconds backoff_after_unsent(int misses, double spread);

} // namespace coursegate::boomstream_grant
