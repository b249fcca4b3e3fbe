// How often somebody may guess, without a database or a clock of its own.
#pragma once

#include "coursegate/base/clock.hpp"

#include <chrono>
#include <optional>

namespace coursegate::web_gateway {

// ---- Limits (a code has 9 digits: 10 guesses an hour are 10^8 hours) ----

inline constexpr int failures_per_account = 10;
inline constexpr std::chrono::hours failures_count_for{1};

// The failed sign-ins of the last hour at one account. Those of a network only slow it down (sign_in_pace.hpp).
struct failures
{
    int of_account = 0;
    // When the limit's worth of failures has one less: the time of the failure that keeps the limit reached.
    // Nothing below the limit.
    std::optional<base::time_point> account_blocked_by{};
};

// How long nobody may try, at least one whole second; nothing when a try is allowed.
std::optional<std::chrono::seconds> must_wait(const failures& f, base::time_point now);

} // namespace coursegate::web_gateway
