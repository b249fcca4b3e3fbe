// Lets a client that serves many courses limit and pause each of them separately.
#pragma once

#include "coursegate/budget/call_budget.hpp"
#include "coursegate/stepik/call_priority.hpp"

#include <cstdint>

namespace coursegate::stepik {

// Whose credentials a call carries.
struct caller
{
    std::int64_t course_id = 0;      // 0: the application for signing in, which refreshes students' tokens
    std::int64_t stepik_user_id = 0; // 0: the application
};

// Like budget::rate_limiter, and with the same errors.
class call_gate
{
public:
    virtual ~call_gate() = default;
    virtual async::task<base::result<budget::permit>> acquire(
        caller on_behalf_of, call_priority priority) = 0;
    virtual async::task<void> pause(caller on_behalf_of, std::chrono::milliseconds duration) = 0;
};

} // namespace coursegate::stepik
