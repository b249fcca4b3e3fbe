// A queue of coroutines that wait for a resource, each with its own deadline.
#pragma once

#include "coursegate/async/task.hpp"

#include <chrono>
#include <list>
#include <memory>

namespace coursegate::async {

// Lives on one executor, longer than every wait() that runs.
class wait_queue
{
public:
    // What a waiter receives. A permit's deleter releases it, so no permit is lost when a waiter is cancelled before
    // it runs.
    using grant = std::shared_ptr<void>;

    // Returns what wake_first() passes, or null when the deadline came first. Urgent waiters go before all others.
    // Throws operation_aborted when the caller is cancelled.
    task<grant> wait(executor ex, std::chrono::steady_clock::time_point deadline, bool is_urgent = false);

    // The queue must not be empty, and `granted` must not be null.
    void wake_first(grant granted);

    bool empty() const { return waiters_.empty(); }
    std::size_t size() const { return waiters_.size(); }
    bool has_urgent() const;

private:
    struct waiter;
    std::list<waiter*> waiters_;
};

} // namespace coursegate::async
