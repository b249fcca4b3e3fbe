#include "coursegate/async/wait_queue.hpp"

#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>

#include <algorithm>

namespace coursegate::async {

// Lives in the frame of wait(), and leaves the queue however that ends.
struct wait_queue::waiter
{
    std::list<waiter*>& line;
    boost::asio::steady_timer timer;
    bool is_urgent;
    grant granted{};

    ~waiter()
    {
        if (!granted)
            line.remove(this);
    }
};

task<wait_queue::grant> wait_queue::wait(
    executor ex, std::chrono::steady_clock::time_point deadline, bool is_urgent)
{
    waiter me{waiters_, boost::asio::steady_timer(ex, deadline), is_urgent};
    waiters_.insert(is_urgent ? std::ranges::find(waiters_, false, &waiter::is_urgent) : waiters_.end(), &me);
    boost::system::error_code ec;
    co_await me.timer.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, ec));
    if (ec && !me.granted)
        throw boost::system::system_error(boost::asio::error::operation_aborted);
    co_return grant(me.granted); // a copy: ~waiter looks at it
}

void wait_queue::wake_first(grant granted)
{
    auto* const first = waiters_.front();
    waiters_.pop_front();
    first->granted = std::move(granted);
    first->timer.cancel();
}

bool wait_queue::has_urgent() const
{
    return !waiters_.empty() && waiters_.front()->is_urgent;
}

} // namespace coursegate::async
