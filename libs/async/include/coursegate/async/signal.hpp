// A wake-up that means "something may have changed, check". Several set() calls before a wait count as one. Also a
// semaphore for coroutines.
#pragma once

#include "coursegate/async/task.hpp"

#include <chrono>
#include <memory>

namespace coursegate::async {

// set() may be called from any thread; wait_for() on the owner's executor by one coroutine at a time.
class signal
{
public:
    explicit signal(executor ex);
    ~signal();
    signal(const signal&) = delete;
    signal& operator=(const signal&) = delete;

    void set();

    // True when the signal was set (now or while waiting; it is consumed), false when `timeout` passed.
    task<bool> wait_for(std::chrono::microseconds timeout);

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

// At most `permits` coroutines hold a permit at a time. Same executor only. First come, first served.
class semaphore
{
public:
    semaphore(executor ex, std::size_t permits);
    ~semaphore();

    class permit // released on destruction
    {
    public:
        permit() = default;
        explicit permit(std::shared_ptr<void> hold) : hold_(std::move(hold)) {}
        explicit operator bool() const { return hold_ != nullptr; }

    private:
        std::shared_ptr<void> hold_;
    };

    task<permit> acquire();
    // Empty when the deadline came first.
    task<permit> acquire_until(std::chrono::steady_clock::time_point deadline);
    std::size_t waiting() const;

private:
    struct impl;
    std::shared_ptr<impl> impl_;
};

} // namespace coursegate::async
