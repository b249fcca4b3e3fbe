#include "handlers/stage/waits.hpp"

#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <map>

namespace coursegate::sandbox {

namespace asio = boost::asio;

struct waits::impl
{
    struct waiter
    {
        waiter(std::multimap<std::string, waiter*>& a, std::string key, const asio::any_io_executor& ex,
            std::chrono::milliseconds longest)
            : all(a), timer(ex, longest), place(all.emplace(std::move(key), this))
        {}
        ~waiter() { all.erase(place); }
        waiter(const waiter&) = delete;

        std::multimap<std::string, waiter*>& all;
        asio::steady_timer timer;
        std::multimap<std::string, waiter*>::iterator place;
        waits::outcome outcome = waits::outcome::passed;
    };

    static void end(waiter& w, outcome with)
    {
        w.outcome = with;
        w.timer.cancel();
    }

    std::multimap<std::string, waiter*> all;
    bool is_stopping = false;
};

waits::waits() : impl_(std::make_shared<impl>()) {}
waits::~waits() = default;

async::task<waits::outcome> waits::wait(std::chrono::milliseconds longest, std::string key)
{
    const auto self = impl_;
    if (self->is_stopping)
        co_return outcome::stopped;
    if (longest.count() <= 0)
        co_return outcome::passed;
    const auto executor = co_await asio::this_coro::executor;
    impl::waiter mine(self->all, std::move(key), executor, longest);
    const auto [ec] = co_await mine.timer.async_wait(asio::as_tuple(asio::use_awaitable));
    static_cast<void>(ec); // the outcome is in `mine`
    co_return mine.outcome;
}

void waits::ring(const std::string& key)
{
    const auto [from, to] = impl_->all.equal_range(key);
    for (auto at = from; at != to; ++at)
        impl::end(*at->second, outcome::rung);
}

void waits::start()
{
    impl_->is_stopping = false;
}

void waits::stop()
{
    impl_->is_stopping = true;
    for (const auto& [key, waiter] : impl_->all)
        impl::end(*waiter, outcome::stopped);
}

} // namespace coursegate::sandbox
