#include "coursegate/async/task_group.hpp"

#include "coursegate/async/signal.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/testkit/captured_log.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

#include <stdexcept>

using namespace coursegate;
using namespace std::chrono_literals;

TEST_CASE("close waits for running tasks")
{
    boost::asio::io_context loop;
    int finished = 0;
    testkit::run(loop, [&]() -> async::task<void> {
        async::task_group tasks{co_await async::this_executor()};
        for (int i = 0; i < 3; ++i) {
            tasks.spawn("worker", [&]() -> async::task<void> {
                co_await async::sleep_for(20ms); // takes time
                ++finished;
            });
        }
        CHECK(tasks.running() == 3);
        co_await tasks.close(/*cancel=*/false);
        CHECK(finished == 3);
        CHECK(tasks.running() == 0);
        CHECK(tasks.is_closing());
        co_await tasks.close(); // a second time
    });
}

TEST_CASE("close cancels waiting tasks without reporting a failure")
{
    boost::asio::io_context loop;
    const testkit::captured_log log;
    bool unwound = false;
    testkit::run(loop, [&]() -> async::task<void> {
        async::task_group tasks{co_await async::this_executor()};
        tasks.spawn("sleeper", [&]() -> async::task<void> {
            const std::shared_ptr<void> on_exit(nullptr, [&](void*) { unwound = true; });
            co_await async::sleep_for(1h);
        });
        async::signal never{co_await async::this_executor()};
        tasks.spawn("listener", [&]() -> async::task<void> { co_await never.wait_for(1h); });
        async::semaphore none{co_await async::this_executor(), 0};
        tasks.spawn("queuing", [&]() -> async::task<void> { co_await none.acquire(); });
        co_await testkit::yield();
        CHECK(tasks.running() == 3);
        co_await tasks.close();
        CHECK(none.waiting() == 0);
    });
    CHECK(unwound);
    CHECK(log.lines().empty());
}

TEST_CASE("a closing task group starts nothing")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::task_group tasks{co_await async::this_executor()};
        co_await tasks.close();
        bool ran = false;
        CHECK_FALSE(tasks.spawn("late", [&]() -> async::task<void> {
            ran = true;
            co_return;
        }));
        co_await testkit::yield();
        CHECK_FALSE(ran);
    });
}

TEST_CASE("an exception that leaves background work is logged under its name and counted")
{
    boost::asio::io_context loop;
    const testkit::captured_log log;
    auto& count = metrics::get_counter("coursegate_background_failures_total",
        "Background coroutines that ended with an exception", {{"name", "broken worker"}});
    const auto before = count.value();
    testkit::run(loop, []() -> async::task<void> {
        async::task_group tasks{co_await async::this_executor()};
        tasks.spawn("broken worker", []() -> async::task<void> {
            co_await testkit::yield();
            throw std::runtime_error("the disk is full");
        });
        tasks.spawn("broken worker", []() -> async::task<void> { throw std::logic_error("at once"); });
        tasks.spawn("broken worker", []() -> async::task<void> {
            co_await testkit::yield();
            throw 42;
        });
        co_await tasks.close(/*cancel=*/false);
    });
    for (const auto* part : {"broken worker", "the disk is full", "at once", "\"level\":\"error\""})
        CHECK(log.has(part));
    CHECK(count.value() == before + 3);
}

TEST_CASE("an exception while closing is still a failure")
{
    boost::asio::io_context loop;
    const testkit::captured_log log;
    testkit::run(loop, []() -> async::task<void> {
        async::task_group tasks{co_await async::this_executor()};
        tasks.spawn("breaks on exit", []() -> async::task<void> {
            try {
                co_await async::sleep_for(1h);
            }
            catch (const std::exception&) {
                throw std::runtime_error("could not clean up");
            }
        });
        co_await testkit::yield();
        co_await tasks.close();
    });
    CHECK(log.has("could not clean up"));
}

TEST_CASE("captures of the body live as long as the coroutine")
{
    boost::asio::io_context loop;
    std::weak_ptr<int> watched;
    testkit::run(loop, [&]() -> async::task<void> {
        async::task_group tasks{co_await async::this_executor()};
        int seen = 0;
        {
            const auto held = std::make_shared<int>(7);
            watched = held;
            tasks.spawn("holder", [held, &seen]() -> async::task<void> {
                co_await async::sleep_for(5ms); // takes time
                seen = *held;
            });
        }
        CHECK_FALSE(watched.expired());
        co_await tasks.close(/*cancel=*/false);
        CHECK(seen == 7);
    });
    CHECK(watched.expired());
}
