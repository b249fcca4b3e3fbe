#include "domain/task_state_machine.hpp"

#include <algorithm>

namespace coursegate::fulfilment {
namespace {

constexpr std::chrono::seconds max_retry_delay = std::chrono::hours(24);

} // namespace

std::optional<task_state> next_state(task_state s, task_trigger n)
{
    using enum task_state;
    switch (n) {
    case task_trigger::leased:
        if (s == waiting)
            return leased;
        break;
    case task_trigger::extended:
        if (s == leased)
            return leased;
        break;
    case task_trigger::done:
        if (s == leased)
            return done;
        break;
    case task_trigger::attempt_failed:
        if (s == leased)
            return waiting;
        break;
    case task_trigger::abandoned:
        if (s == leased)
            return failed;
        break;
    case task_trigger::cancelled:
        if (s == waiting || s == leased || s == failed)
            return cancelled;
        break;
    case task_trigger::resumed:
        if (s == waiting || s == failed)
            return leased;
        break;
    case task_trigger::requeued:
        if (s == failed)
            return waiting;
        break;
    }
    return std::nullopt;
}

std::chrono::seconds retry_delay_after(int failed_attempt_count, std::chrono::seconds first)
{
    auto out = first;
    for (int i = 1; i < failed_attempt_count && out < max_retry_delay; ++i)
        out *= 2;
    return std::min(out, max_retry_delay);
}

} // namespace coursegate::fulfilment
