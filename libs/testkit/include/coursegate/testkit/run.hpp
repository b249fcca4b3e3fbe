// Running coroutines and waiting in tests. There is no sleep in a test: wait for a condition or a signal.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/base/move_only_function.hpp"

#include <boost/asio/io_context.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <type_traits>

namespace coursegate::testkit {

// What a test does inside a loop.
using scenario = base::move_only_function<async::task<void>()>;

// Runs one coroutine to its end on `loop` and returns its value or rethrows. Throws after `limit`, which
// fails the test.
void run_void(boost::asio::io_context& loop, scenario body, std::chrono::milliseconds limit);

template <class R>
R run_for_value(boost::asio::io_context& loop, base::move_only_function<async::task<R>()> body,
    std::chrono::milliseconds limit)
{
    std::optional<R> out;
    run_void(loop, [&body, &out]() -> async::task<void> { out.emplace(co_await body()); }, limit);
    return std::move(*out);
}

template <class F>
auto run(boost::asio::io_context& loop, F body, std::chrono::milliseconds limit = std::chrono::seconds(30))
{
    using R = typename std::invoke_result_t<F&>::value_type;
    if constexpr (std::is_void_v<R>)
        run_void(loop, std::move(body), limit);
    else
        return run_for_value<R>(loop, std::move(body), limit);
}

// Lets the handlers that are ready run first.
async::task<void> yield();

// Polls `condition` (every 10 ms) until it is true. False after `limit`. The blocking form is for tests without a
// loop.
bool eventually(std::chrono::milliseconds limit, base::move_only_function<bool()> condition);
async::task<bool> eventually_async(
    std::chrono::milliseconds limit, base::move_only_function<bool()> condition);

// A clock that the test advances manually.
class fake_clock final : public base::clock
{
public:
    explicit fake_clock(base::time_point start = base::now()) : now_(start) {}
    base::time_point now() const override { return now_; }
    void advance(std::chrono::microseconds duration) { now_ += duration; }

private:
    base::time_point now_;
};

} // namespace coursegate::testkit
