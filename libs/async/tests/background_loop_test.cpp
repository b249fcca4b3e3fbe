#include "coursegate/async/background_loop.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/testkit/captured_log.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <stdexcept>
#include <vector>

using namespace coursegate;
using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using std::chrono::microseconds;
using std::chrono::steady_clock;

TEST_CASE("a loop sleeps until it is woken, and a wake-up during a step is not lost")
{
    boost::asio::io_context context;
    testkit::run(context, []() -> async::task<void> {
        async::signal finish_step{co_await async::this_executor()};
        std::vector<bool> woken;
        async::loop* self = nullptr;
        async::loop working{co_await async::this_executor(), "working", [&]() -> async::task<microseconds> {
                                woken.push_back(self->was_woken());
                                co_await finish_step.wait_for(1h);
                                co_return woken.size() == 3 ? microseconds(1ms) : microseconds(1h);
                            }};
        self = &working;
        const auto wake = working.waker();
        const auto begun = [&woken](std::size_t steps) {
            return testkit::eventually_async(10s, [&woken, steps] { return woken.size() == steps; });
        };
        co_await working.start();
        const bool first = co_await begun(1);
        wake(); // in the middle of it
        wake();
        finish_step.set();
        const bool second = co_await begun(2);
        finish_step.set();
        co_await testkit::yield();
        working.wake(); // out of its sleep
        const bool third = co_await begun(3);
        finish_step.set();
        const bool fourth = co_await begun(4); // the sleep is over
        finish_step.set();
        co_await working.stop();
        CHECK(first);
        CHECK(second);
        CHECK(third);
        CHECK(fourth);
        CHECK(woken == std::vector<bool>{true, true, true, false});
        CHECK(working.check().last_work);
    });
}

TEST_CASE("a failed step is retried after a backoff, and an outage is logged once")
{
    boost::asio::io_context context;
    const testkit::captured_log log;
    auto& failures = metrics::get_counter("coursegate_loop_failures_total",
        "Loop iterations that ended with an exception", {{"loop", "failing"}});
    const auto before = failures.value();
    std::vector<steady_clock::time_point> begun;
    testkit::run(context, [&]() -> async::task<void> {
        async::loop failing{co_await async::this_executor(), "failing", [&]() -> async::task<microseconds> {
                                begun.push_back(steady_clock::now());
                                if (begun.size() <= 3)
                                    throw base::dependency_down(
                                        "no server, try " + std::to_string(begun.size()));
                                if (begun.size() <= 5)
                                    throw std::runtime_error("a bug");
                                co_return microseconds(1h);
                            }};
        co_await failing.start();
        const bool is_over = co_await testkit::eventually_async(10s, [&] {
            failing.wake(); // as events do, all the time
            return failing.check().last_work.has_value();
        });
        co_await failing.stop();
        CHECK(is_over);
    });
    REQUIRE(begun.size() >= 6);
    CHECK(begun[1] - begun[0] >= 50ms);
    CHECK(begun[3] - begun[2] >= 200ms);
    CHECK(failures.value() == before + 5);
    CHECK(log.count("no server") == 1);
    CHECK(log.count("a bug") == 1);
    CHECK(log.count("loop recovered") == 1);
}

TEST_CASE("stopping interrupts a sleep or backoff, lets a running step finish, and starts no new one")
{
    boost::asio::io_context context;
    const testkit::captured_log log;
    testkit::run(context, []() -> async::task<void> {
        async::signal finish_step{co_await async::this_executor()};
        int begun = 0;
        int ended = 0;
        async::loops all{co_await async::this_executor()};
        all.add("resting", [&]() -> async::task<microseconds> {
            ++begun;
            co_return microseconds::max();
        });
        all.add("failing", [&]() -> async::task<microseconds> {
            ++begun;
            throw std::runtime_error("a bug");
        });
        all.add("working", [&]() -> async::task<microseconds> {
            ++begun;
            co_await finish_step.wait_for(1h);
            ++ended;
            co_return microseconds(0);
        });
        co_await all.start();
        co_await testkit::yield();
        CHECK(begun == 3);
        async::task_group tasks{co_await async::this_executor()};
        tasks.spawn("stop", [&]() -> async::task<void> { co_await all.stop(); });
        co_await testkit::yield();
        CHECK(tasks.running() == 1);
        finish_step.set();
        co_await tasks.close(/*cancel=*/false);
        CHECK(begun == 3);
        CHECK(ended == 1);
        co_await all.stop(); // a second time
    });
}

TEST_CASE("a loop is healthy until a successful step is overdue, and then reports its error")
{
    boost::asio::io_context context;
    const testkit::captured_log log;
    testkit::run(context, []() -> async::task<void> {
        bool fails = false;
        async::loops all{co_await async::this_executor()};
        all.add("counting", []() -> async::task<microseconds> { co_return microseconds(1h); });
        auto& telling = all.add("telling", [&fails]() -> async::task<microseconds> {
            if (fails)
                throw std::runtime_error("no such table");
            co_return microseconds(1h);
        });
        telling.set_stall_timeout(1ms);
        CHECK(all.check().ok); // not begun
        co_await all.start();
        const auto rested = [&telling] {
            const auto worked = telling.check().last_work;
            return worked && base::now() - *worked > 5ms;
        };
        const bool is_resting = co_await testkit::eventually_async(10s, rested);
        CHECK(is_resting);
        CHECK(all.check().ok); // regardless of its stall timeout
        fails = true;
        telling.wake();
        const bool is_reported = co_await testkit::eventually_async(10s, [&all] { return !all.check().ok; });
        CHECK(is_reported);
        CHECK_THAT(all.check().detail, Contains("“telling” is stalled: no such table"));
        CHECK(all.check().last_work);
        co_await all.stop();
        CHECK(all.check().ok);
    });
}
