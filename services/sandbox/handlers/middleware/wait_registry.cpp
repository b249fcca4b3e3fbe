#include "handlers/middleware/wait_registry.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <map>

namespace coursegate::sandbox {

namespace asio = boost::asio;

struct wait_registry::impl
{
    struct waiter
    {
        waiter(std::multimap<std::string, waiter*>& registry, std::string key,
            const asio::any_io_executor& ex, std::chrono::milliseconds max_wait)
            : all(registry), timer(ex, max_wait), position(all.emplace(std::move(key), this))
        {}
        ~waiter() { all.erase(position); }
        waiter(const waiter&) = delete;

        std::multimap<std::string, waiter*>& all;
        asio::steady_timer timer;
        std::multimap<std::string, waiter*>::iterator position;
        wait_registry::outcome outcome = wait_registry::outcome::timed_out;
    };

    static void finish_wait(waiter& waiting, outcome result)
    {
        waiting.outcome = result;
        waiting.timer.cancel();
    }

    std::multimap<std::string, waiter*> all;
    bool is_stopping = false;
};

wait_registry::wait_registry() : impl_(std::make_shared<impl>()) {}
wait_registry::~wait_registry() = default;

async::task<wait_registry::outcome> wait_registry::wait(std::chrono::milliseconds max_wait, std::string key)
{
    const auto self = impl_;
    if (self->is_stopping)
        co_return outcome::stopped;
    if (max_wait.count() <= 0)
        co_return outcome::timed_out;
    const auto executor = co_await asio::this_coro::executor;
    impl::waiter waiter(self->all, std::move(key), executor, max_wait);
    const auto [ec] = co_await waiter.timer.async_wait(asio::as_tuple(asio::use_awaitable));
    static_cast<void>(ec); // the outcome is in `waiter`
    co_return waiter.outcome;
}

void wait_registry::notify(const std::string& key)
{
    const auto [from, to] = impl_->all.equal_range(key);
    for (auto at = from; at != to; ++at)
        impl::finish_wait(*at->second, outcome::notified);
}

void wait_registry::start()
{
    impl_->is_stopping = false;
}

void wait_registry::stop()
{
    impl_->is_stopping = true;
    for (const auto& [key, waiter] : impl_->all)
        impl::finish_wait(*waiter, outcome::stopped);
}

} // namespace coursegate::sandbox
