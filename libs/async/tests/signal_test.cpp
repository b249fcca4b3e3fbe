#include "coursegate/async/signal.hpp"
#include "coursegate/async/task_group.hpp"
#include "coursegate/testkit/run.hpp"

#include <boost/asio/error.hpp>
#include <boost/system/system_error.hpp>

#include <catch2/catch.hpp>

#include <atomic>
#include <thread>

using namespace coursegate;
using namespace std::chrono_literals;

TEST_CASE("setting a signal twice before anybody waits is one wake-up")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::signal signal{co_await async::this_executor()};
        signal.set();
        signal.set();
        const bool first = co_await signal.wait_for(1h);
        const bool second = co_await signal.wait_for(1ms);
        const bool third = co_await signal.wait_for(0ms);
        signal.set();
        const bool again = co_await signal.wait_for(0ms);
        CHECK(first);
        CHECK_FALSE(second);
        CHECK_FALSE(third);
        CHECK(again);
    });
}

TEST_CASE("a signal can be awaited with an unlimited timeout")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::signal signal{co_await async::this_executor()};
        async::task_group tasks{co_await async::this_executor()};
        bool woken = false;
        tasks.spawn("waiter", [&]() -> async::task<void> {
            woken = co_await signal.wait_for(std::chrono::microseconds::max());
        });
        co_await testkit::yield();
        signal.set();
        co_await tasks.close(/*cancel=*/false);
        CHECK(woken);
    });
}

TEST_CASE("a signal set from other threads wakes its waiter and loses nothing")
{
    boost::asio::io_context loop;
    constexpr int rounds = 5000;
    std::atomic<int> produced{0};
    std::atomic<int> consumed{0};
    testkit::run(loop, [&]() -> async::task<void> {
        async::signal signal{co_await async::this_executor()};
        std::thread producer{[&] {
            for (int i = 1; i <= rounds; ++i) {
                produced = i;
                signal.set();
                if (i % 50 == 0) // now and then only after the waiter has caught up and waits again
                {
                    while (consumed < i)
                        std::this_thread::yield();
                }
            }
        }};
        bool in_time = true;
        while (consumed < rounds && in_time) {
            in_time = co_await signal.wait_for(20s);
            consumed = produced.load();
        }
        CHECK(in_time);
        producer.join();
    });
    CHECK(consumed == rounds);
}

TEST_CASE("a wake-up is quick")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::signal signal{co_await async::this_executor()};
        const auto began = std::chrono::steady_clock::now();
        std::thread other{[&] { signal.set(); }};
        const bool woken = co_await signal.wait_for(10s);
        CHECK(woken);
        CHECK(std::chrono::steady_clock::now() - began < 5s);
        other.join();
    });
}

TEST_CASE("a cancelled wait throws, and the signal works for the next one")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::signal signal{co_await async::this_executor()};
        bool thrown = false;
        {
            async::task_group tasks{co_await async::this_executor()};
            tasks.spawn("waiter", [&]() -> async::task<void> {
                try {
                    co_await signal.wait_for(1h);
                }
                catch (const std::exception& e) {
                    thrown = async::is_cancellation(e);
                }
            });
            co_await testkit::yield();
            co_await tasks.close();
        }
        CHECK(thrown);
        signal.set();
        const bool woken = co_await signal.wait_for(1h);
        CHECK(woken);
    });
    CHECK_FALSE(async::is_cancellation(std::runtime_error("x")));
    CHECK_FALSE(async::is_cancellation(boost::system::system_error(boost::asio::error::eof)));
}

TEST_CASE("no more coroutines than permits hold one, first come first served")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::semaphore permits{co_await async::this_executor(), 2};
        async::task_group tasks{co_await async::this_executor()};
        int holding = 0;
        int max_holding = 0;
        std::vector<int> order;
        for (int i = 0; i < 10; ++i) {
            tasks.spawn("holder", [&, i]() -> async::task<void> {
                const auto held = co_await permits.acquire();
                order.push_back(i);
                max_holding = std::max(max_holding, ++holding);
                co_await async::sleep_for(1ms); // takes time
                --holding;
            });
        }
        co_await testkit::yield();
        co_await tasks.close(/*cancel=*/false);
        CHECK(max_holding == 2);
        CHECK(order == std::vector<int>{0, 1, 2, 3, 4, 5, 6, 7, 8, 9});
        CHECK(permits.waiting() == 0);
    });
}

TEST_CASE("a waiter whose deadline comes first gets no permit, and leaves the queue")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::semaphore permits{co_await async::this_executor(), 1};
        const auto held = co_await permits.acquire();
        const auto late = co_await permits.acquire_until(std::chrono::steady_clock::now() + 1ms);
        CHECK(held);
        CHECK_FALSE(late);
        CHECK(permits.waiting() == 0);
    });
}

TEST_CASE("a cancelled waiter consumes no permit")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::semaphore permits{co_await async::this_executor(), 1};
        async::task_group tasks{co_await async::this_executor()};
        {
            const auto held = co_await permits.acquire();
            tasks.spawn("gives up", [&]() -> async::task<void> { co_await permits.acquire(); });
            co_await testkit::yield();
            CHECK(permits.waiting() == 1);
            co_await tasks.close();
            CHECK(permits.waiting() == 0);
        }
        const auto again = co_await permits.acquire();
        CHECK(permits.waiting() == 0);
    });
}

TEST_CASE("a permit granted to a coroutine that is cancelled at the same moment is passed on")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::semaphore permits{co_await async::this_executor(), 1};
        async::task_group tasks{co_await async::this_executor()};
        auto held = co_await permits.acquire();
        tasks.spawn("cancelled", [&]() -> async::task<void> {
            const auto permit = co_await permits.acquire();
            co_await async::sleep_for(1h);
        });
        co_await testkit::yield();
        held = {}; // grants, before the waiter runs
        co_await tasks.close();
        const auto again = co_await permits.acquire();
        CHECK(permits.waiting() == 0);
    });
}

TEST_CASE("yield lets others run")
{
    boost::asio::io_context loop;
    testkit::run(loop, []() -> async::task<void> {
        async::task_group tasks{co_await async::this_executor()};
        bool other_ran = false;
        tasks.spawn("other", [&]() -> async::task<void> {
            other_ran = true;
            co_return;
        });
        co_await testkit::yield();
        co_await testkit::yield();
        CHECK(other_ran);
        co_await tasks.close();
    });
}
