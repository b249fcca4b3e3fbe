#include "coursegate/async/signal.hpp"

#include "coursegate/async/wait_queue.hpp"

#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <algorithm>
#include <atomic>

namespace coursegate::async {

namespace asio = boost::asio;

// set() writes `is_set`, then reads `is_waited_for`; wait_for() writes `is_waited_for`, then reads `is_set`.
// Both in sequentially consistent order, so at least one of the two sees the other: no wake-up is lost.
struct signal::impl : std::enable_shared_from_this<signal::impl>
{
    explicit impl(const executor& ex) : timer(ex) {}

    asio::steady_timer timer; // touched on its executor only
    std::atomic<bool> is_set{false};
    std::atomic<bool> is_waited_for{false};

    struct waiting
    {
        explicit waiting(impl& awaited) : owner(awaited) { owner.is_waited_for = true; }
        ~waiting() { owner.is_waited_for = false; }
        waiting(const waiting&) = delete;
        impl& owner;
    };
};

signal::signal(executor ex) : impl_(std::make_shared<impl>(ex)) {}

signal::~signal() = default;

void signal::set()
{
    if (impl_->is_set.exchange(true) || !impl_->is_waited_for)
        return;
    // The cancel may arrive after that wait has ended; a later wait_for() treats it as a spurious wake-up.
    asio::post(impl_->timer.get_executor(), [self = impl_] { self->timer.cancel(); });
}

task<bool> signal::wait_for(std::chrono::microseconds timeout)
{
    const auto self = impl_;
    constexpr std::chrono::microseconds century = std::chrono::hours{24 * 365 * 100};
    const auto end = std::chrono::steady_clock::now() + std::min(timeout, century);
    const impl::waiting registered{*self};
    for (;;) {
        if (self->is_set.exchange(false))
            co_return true;
        if (std::chrono::steady_clock::now() >= end)
            co_return false;
        self->timer.expires_at(end);
        boost::system::error_code woken;
        // When the coroutine itself was cancelled, the next iteration's co_await throws operation_aborted.
        co_await self->timer.async_wait(asio::redirect_error(asio::use_awaitable, woken));
    }
}

struct semaphore::impl : std::enable_shared_from_this<semaphore::impl>
{
    impl(executor runs_on, std::size_t permits) : ex(std::move(runs_on)), free(permits) {}

    // A released permit goes straight to the next waiter, so a new caller cannot jump the queue.
    wait_queue::grant make_permit()
    {
        return {&free, [self = shared_from_this()](void*) {
                    if (self->queue.empty())
                        ++self->free;
                    else
                        self->queue.wake_first(self->make_permit());
                }};
    }

    executor ex;
    std::size_t free;
    wait_queue queue;
};

semaphore::semaphore(executor ex, std::size_t permits) : impl_(std::make_shared<impl>(std::move(ex), permits))
{}

semaphore::~semaphore() = default;

std::size_t semaphore::waiting() const
{
    return impl_->queue.size();
}

task<semaphore::permit> semaphore::acquire()
{
    return acquire_until(std::chrono::steady_clock::time_point::max());
}

task<semaphore::permit> semaphore::acquire_until(std::chrono::steady_clock::time_point deadline)
{
    const auto self = impl_;
    if (self->free > 0) {
        --self->free;
        co_return permit(self->make_permit());
    }
    auto granted = co_await self->queue.wait(self->ex, deadline);
    co_return permit(std::move(granted));
}

} // namespace coursegate::async
