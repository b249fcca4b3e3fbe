#include "clients/call_priorities.hpp"

#include <utility>

namespace coursegate::stepik_sync {

budget::settings stepik_budget(double per_second, int limit, std::string holder)
{
    using std::chrono::seconds;
    budget::settings out;
    out.provider = "stepik";
    out.holder = std::move(holder);
    out.per_second = per_second;
    out.max_concurrent = out.max_concurrent_total = limit;
    out.recovery = std::chrono::minutes(10);
    out.priorities.resize(3); // indexed by stepik::call_priority
    out.priorities[0].name = "sweep";
    // Well below 30 s: a queue that makes no progress for that long makes the daemon unready.
    out.priorities[0].max_wait = seconds(15);
    out.priorities[1].name = "structure";
    out.priorities[1].max_wait = seconds(120);
    out.priorities[2].name = "urgent";
    out.priorities[2].is_urgent = true;
    out.priorities[2].max_backoff = seconds(2); // don't keep a person waiting
    return out;
}

} // namespace coursegate::stepik_sync
