#include "coursegate/testkit/run.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/use_awaitable.hpp>

#include <fmt/format.h>

#include <stdexcept>
#include <thread>

namespace coursegate::testkit {

void run_void(boost::asio::io_context& loop, scenario body, std::chrono::milliseconds limit)
{
    bool done = false;
    std::exception_ptr error;
    boost::asio::co_spawn(
        loop, [&body]() -> async::task<void> { co_await body(); },
        [&](std::exception_ptr thrown) {
            error = std::move(thrown);
            done = true;
        });

    const auto until = std::chrono::steady_clock::now() + limit;
    loop.restart();
    while (!done && std::chrono::steady_clock::now() < until)
        if (loop.run_one_until(until) == 0 && loop.stopped() && !done) {
            // The loop has no work that could wake the coroutine, so wait for another thread to post to the
            // loop.
            loop.restart();
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
    if (!done)
        throw std::runtime_error(fmt::format("the coroutine did not end within {} ms", limit.count()));
    if (error)
        std::rethrow_exception(error);
}

async::task<void> yield()
{
    const auto ex = co_await async::this_executor();
    co_await boost::asio::post(ex, boost::asio::use_awaitable);
}

bool eventually(std::chrono::milliseconds limit, base::move_only_function<bool()> condition)
{
    const auto until = std::chrono::steady_clock::now() + limit;
    for (;;) {
        if (condition())
            return true;
        if (std::chrono::steady_clock::now() >= until)
            return false;
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
}

async::task<bool> eventually_async(
    std::chrono::milliseconds limit, base::move_only_function<bool()> condition)
{
    const auto until = std::chrono::steady_clock::now() + limit;
    for (;;) {
        if (condition())
            co_return true;
        if (std::chrono::steady_clock::now() >= until)
            co_return false;
        co_await async::sleep_for(std::chrono::milliseconds(10));
    }
}

} // namespace coursegate::testkit
