// Pauses handlers while a dependency is down. No handler runs until one waiting handler has retried
// successfully. The messages stay with their handlers, unacked, so that neither the handlers nor the broker
// loop. The prefetch limits the number of waiting messages.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/base/backoff.hpp"

#include <boost/asio/steady_timer.hpp>

#include <chrono>
#include <functional>
#include <set>
#include <string>

namespace coursegate::metrics {
class gauge;
} // namespace coursegate::metrics

namespace coursegate::amqp {

// Use on one executor only.
class consumer_pause
{
public:
    explicit consumer_pause(async::executor ex);

    enum class wait_result
    {
        proceed,
        trial,    // this caller tests whether the dependency is back, and must then call report_trial()
        obsolete, // is_over() became true
    };

    // Waits for the end of the current pause, if any. wake() makes the waiter call is_over() again.
    async::task<wait_result> wait_until_resumed(std::function<bool()> is_over);

    void begin(const std::string& reason); // a dependency was found to be down
    void report_trial(bool is_back, const std::string& reason);

    bool is_active() const { return active_; }
    const std::string& reason() const { return reason_; }

    // A wait of at most `duration`, ended early by wake().
    async::task<void> interruptible_sleep(std::chrono::steady_clock::duration duration);
    void wake();

private:
    void extend_pause(const std::string& reason);

    async::executor executor_;
    bool active_ = false;
    bool trying_ = false;
    std::string reason_;
    std::chrono::steady_clock::time_point until_{};
    base::backoff backoff_;
    std::set<boost::asio::steady_timer*> sleepers_;
    metrics::gauge& gauge_;
};

} // namespace coursegate::amqp
