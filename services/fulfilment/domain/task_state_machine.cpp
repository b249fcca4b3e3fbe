#include "domain/task_state_machine.hpp"

#include <algorithm>

namespace coursegate::fulfilment {
namespace {

constexpr std::chrono::seconds max_retry_delay = std::chrono::hours(24);

} // namespace

std::optional<task_state> next_state(task_state state, task_trigger trigger)
{
    using enum task_state;
    switch (trigger) {
    case task_trigger::leased:
        if (state == waiting)
            return leased;
        break;
    case task_trigger::extended:
        if (state == leased)
            return leased;
        break;
    case task_trigger::done:
        if (state == leased)
            return done;
        break;
    case task_trigger::attempt_failed:
        if (state == leased)
            return waiting;
        break;
    case task_trigger::abandoned:
        if (state == leased)
            return failed;
        break;
    case task_trigger::cancelled:
        if (state == waiting || state == leased || state == failed)
            return cancelled;
        break;
    case task_trigger::resumed:
        if (state == waiting || state == failed)
            return leased;
        break;
    case task_trigger::requeued:
        if (state == failed)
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
