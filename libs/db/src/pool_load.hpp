// Decides whether a pool is quiet, which means that its first connection can do all the work.
#pragma once

#include <chrono>

namespace coursegate::db {

// A pool is busy as soon as its transactions have taken 2 % of a period, until the next period ends. The
// timers of an idle daemon take less than 1 %. Not thread-safe.
class pool_load
{
public:
    using clock = std::chrono::steady_clock;

    // A new pool is busy, because a daemon starts by catching up.
    pool_load(clock::duration period, clock::time_point now)
        : period_(period), period_began_(now), busy_until_(now + period)
    {}

    void add_transaction(clock::time_point began, clock::time_point ended)
    {
        if (ended - period_began_ >= period_) {
            period_began_ = ended;
            used_ = {};
        }
        used_ += ended - began;
        if (used_ >= period_ / 50)
            busy_until_ = period_began_ + 2 * period_;
    }

    bool is_quiet(clock::time_point now) const { return now >= busy_until_; }

private:
    clock::duration period_;
    clock::time_point period_began_;
    clock::time_point busy_until_;
    clock::duration used_{};
};

} // namespace coursegate::db
