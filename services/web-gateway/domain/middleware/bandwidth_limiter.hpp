// Per-caller bandwidth limit: a token bucket of bytes per caller and process. Each megabyte that is stored or fetched
// costs a daemon and the database some 30 ms, so one caller at the speed of a fast connection would keep two
// processors busy.
#pragma once

#include "domain/middleware/time_budget.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>

namespace coursegate::web_gateway {

// Not thread-safe.
class bandwidth_limiter
{
public:
    using clock = std::chrono::steady_clock;

    static constexpr std::chrono::nanoseconds time_per_byte{250}; // 4 MB a second
    static constexpr std::chrono::seconds burst{3};               // 12 MB go without a wait
    static constexpr std::chrono::seconds max_wait{3}; // so that the request stays within its deadline

    // Counts `bytes` for `caller`, and returns how long the caller waits before they are transferred.
    std::chrono::microseconds reserve(const std::string& caller, std::size_t bytes, clock::time_point now)
    {
        budget_.charge(caller, time_per_byte * static_cast<std::int64_t>(bytes), now);
        return budget_.wait_of(caller, now);
    }

private:
    time_budget budget_{burst, max_wait};
};

} // namespace coursegate::web_gateway
