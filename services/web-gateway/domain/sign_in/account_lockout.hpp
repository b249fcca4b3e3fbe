// The limit on failed sign-ins per account. Needs no database and no clock of its own.
#pragma once

#include "coursegate/base/clock.hpp"

#include <chrono>
#include <optional>

namespace coursegate::web_gateway {

// ---- Limits (a code has 9 digits: at 10 guesses an hour, trying all takes 10^8 hours) ----

inline constexpr int max_failures_per_account = 10;
inline constexpr std::chrono::hours failure_window{1};

// Anybody can request emails to an address. So that this does not lock its owner out, a network or Telegram account
// that has requested fewer than this many may exceed the account's limit. The higher limit still bounds the guesses at
// the emailed codes.
inline constexpr int emails_reserved_per_source = 2;
inline constexpr int max_emails_per_account = 50;

// The failed sign-ins of the last hour at one account. Failures from a network only slow that network down
// (sign_in_throttle.hpp).
struct recent_failures
{
    int of_account = 0;
    // The time of the oldest failure that keeps the count at the limit; the block ends when that failure
    // expires. Nothing below the limit.
    std::optional<base::time_point> account_blocked_by{};
    std::optional<int> of_source{}; // only for requests for an email
};

// How long the account is blocked, at least one whole second; nothing if an attempt is allowed.
std::optional<std::chrono::seconds> lockout_remaining(const recent_failures& failures, base::time_point now);

} // namespace coursegate::web_gateway
