#include "consumer_pause.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <utility>

namespace coursegate::amqp {

namespace asio = boost::asio;
using steady = std::chrono::steady_clock;

consumer_pause::consumer_pause(async::executor ex)
    : executor_(std::move(ex)), backoff_({std::chrono::milliseconds(500), std::chrono::milliseconds(30'000)}),
      gauge_(metrics::get_gauge(
          "coursegate_consumer_paused", "1 while the consumer is paused because a dependency is down"))
{}

async::task<consumer_pause::wait_result> consumer_pause::wait_until_resumed(std::function<bool()> is_over)
{
    for (;;) {
        if (is_over())
            co_return wait_result::obsolete;
        if (!active_)
            co_return wait_result::proceed;
        const auto now = steady::now();
        if (!trying_ && now >= until_) {
            trying_ = true;
            co_return wait_result::trial;
        }
        const steady::duration left = trying_ ? steady::duration(std::chrono::hours(1)) : until_ - now;
        co_await interruptible_sleep(left);
    }
}

void consumer_pause::begin(const std::string& reason)
{
    if (active_)
        return; // other running handlers report the same outage
    log::warning("consumer paused: a dependency is down", {{"reason", reason}});
    extend_pause(reason);
}

void consumer_pause::report_trial(bool is_back, const std::string& reason)
{
    trying_ = false;
    if (!is_back)
        return extend_pause(reason);
    log::info("consumer resumed");
    active_ = false;
    backoff_.reset();
    gauge_.set(0);
    wake();
}

void consumer_pause::extend_pause(const std::string& reason)
{
    active_ = true;
    reason_ = reason;
    until_ = steady::now() + backoff_.next();
    gauge_.set(1);
    wake();
}

async::task<void> consumer_pause::interruptible_sleep(steady::duration duration)
{
    struct timer_registration
    {
        timer_registration(std::set<asio::steady_timer*>& timers, asio::steady_timer& sleeping)
            : all(timers), timer(sleeping)
        {
            all.insert(&timer);
        }
        ~timer_registration() { all.erase(&timer); }
        timer_registration(const timer_registration&) = delete;
        std::set<asio::steady_timer*>& all;
        asio::steady_timer& timer;
    };
    asio::steady_timer timer{executor_, std::min<steady::duration>(duration, std::chrono::hours(24))};
    const timer_registration entry{sleepers_, timer};
    boost::system::error_code woken;
    co_await timer.async_wait(asio::redirect_error(asio::use_awaitable, woken));
}

void consumer_pause::wake()
{
    for (auto* const timer : sleepers_)
        timer->cancel();
}

} // namespace coursegate::amqp
