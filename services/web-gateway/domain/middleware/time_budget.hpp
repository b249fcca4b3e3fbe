// A token bucket of time for each caller, which refills by one second every second.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <unordered_map>

namespace coursegate::web_gateway {

// Not thread-safe.
class time_budget
{
public:
    using clock = std::chrono::steady_clock;

    // `burst` is the size of the bucket. A caller who has overdrawn it waits for the refill, but at most `max_wait`.
    time_budget(clock::duration burst, clock::duration max_wait) : burst_(burst), max_wait_(max_wait) {}

    // Counts work of this length that began at `start`.
    void charge(const std::string& caller, clock::duration cost, clock::time_point start);

    // How long the caller has to wait before more work begins.
    std::chrono::microseconds wait_of(const std::string& caller, clock::time_point now) const;

private:
    clock::duration burst_, max_wait_;
    std::unordered_map<std::string, clock::time_point> refilled_at_; // when the caller's bucket is full again
    std::size_t prune_at_size_ = 1000;
};

} // namespace coursegate::web_gateway
