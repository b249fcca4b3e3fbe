// A deadline that moves with every step of a connection. Postponing it costs only an assignment: the timer is
// reset only when the new deadline is earlier, and otherwise checks the deadline again when it fires.
#pragma once

#include "coursegate/async/task.hpp"

#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <functional>
#include <memory>

namespace coursegate::http {

class watchdog : public std::enable_shared_from_this<watchdog>
{
public:
    using time_point = std::chrono::steady_clock::time_point;

    watchdog(const async::executor& ex, std::function<void()> on_timeout)
        : timer_(ex), on_timeout_(std::move(on_timeout))
    {}

    void set_deadline(time_point deadline)
    {
        deadline_ = deadline;
        if (deadline < armed_)
            arm(deadline);
    }
    void set_deadline(std::chrono::milliseconds from_now)
    {
        set_deadline(std::chrono::steady_clock::now() + from_now);
    }
    void suspend() { deadline_ = time_point::max(); } // nothing to watch for now

    void close()
    {
        on_timeout_ = nullptr;
        suspend();
        timer_.cancel();
    }

private:
    void arm(time_point deadline)
    {
        armed_ = deadline;
        timer_.expires_at(deadline);
        timer_.async_wait([self = weak_from_this(), deadline](boost::system::error_code ec) {
            const auto locked = self.lock();
            if (!ec && locked && locked->armed_ == deadline)
                locked->on_timer();
        });
    }

    void on_timer()
    {
        armed_ = time_point::max();
        if (deadline_ == time_point::max() || !on_timeout_)
            return;
        if (std::chrono::steady_clock::now() < deadline_)
            return arm(deadline_);
        suspend();
        const auto on_timeout = on_timeout_; // a copy: the callback may call close()
        on_timeout();
    }

    boost::asio::steady_timer timer_;
    std::function<void()> on_timeout_;
    time_point deadline_ = time_point::max();
    time_point armed_ = time_point::max(); // what the timer is set to; max: not set
};

// A deadline for one step: `cut` is called at the deadline, unless the step has ended before.
class time_limit
{
public:
    time_limit(const async::executor& ex, watchdog::time_point deadline, std::function<void()> cut)
        : watchdog_(std::make_shared<watchdog>(ex, [has_cut = has_expired_, cut = std::move(cut)] {
              *has_cut = true;
              cut();
          }))
    {
        watchdog_->set_deadline(deadline);
    }
    ~time_limit() { watchdog_->close(); }
    time_limit(const time_limit&) = delete;

    void move_deadline(watchdog::time_point deadline) { watchdog_->set_deadline(deadline); }
    void suspend() { watchdog_->suspend(); } // suspends the deadline until move_deadline()
    bool has_expired() const { return *has_expired_; }

private:
    std::shared_ptr<bool> has_expired_ = std::make_shared<bool>(false);
    std::shared_ptr<watchdog> watchdog_;
};

} // namespace coursegate::http
