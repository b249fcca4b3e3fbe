#include "handlers/middleware/fair_queue.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

fair_queue::limits make_limits(std::size_t of_one, std::size_t at_once)
{
    fair_queue::limits out;
    out.per_caller = of_one;
    out.total = at_once;
    out.max_waiting = 30;
    return out;
}

// Who was served, in this order.
struct queue_recorder
{
    queue_recorder(const fair_queue::limits& limits) : shared(limits) {}

    void enqueue(async::task_group& gate, const std::string& key, bool goes_first = false)
    {
        gate.spawn("turn", [this, key, goes_first]() -> async::task<void> {
            const auto slot = co_await shared.acquire(key, goes_first);
            served += key;
            peak = std::max(peak, ++now);
            co_await testkit::yield();
            --now;
        });
    }

    fair_queue shared;
    std::string served;
    int now = 0;
    int peak = 0;
};

} // namespace

TEST_CASE("a caller who asks thirty times at once keeps others waiting for one turn")
{
    boost::asio::io_context loop{1};
    queue_recorder recorder(make_limits(2, 2));
    async::task_group gate(loop.get_executor());
    auto all = [&]() -> async::task<void> {
        for (int i = 0; i < 20; ++i)
            recorder.enqueue(gate, "a");
        co_await testkit::yield();
        recorder.enqueue(gate, "b");
        recorder.enqueue(gate, "c");
        recorder.enqueue(gate, "k", true);
        co_await gate.close(false);
    };
    testkit::run(loop, all);
    CHECK(recorder.served.size() == 23);
    CHECK(recorder.peak == 2);
    CHECK(recorder.served.find('k') < recorder.served.find('b')); // goes first
    CHECK(recorder.served.find('b') < 8);
    CHECK(recorder.served.find('c') < 8);
}

TEST_CASE("without a global limit, only requests of the same caller wait for each other")
{
    boost::asio::io_context loop{1};
    queue_recorder recorder(make_limits(1, 0));
    async::task_group gate(loop.get_executor());
    auto all = [&]() -> async::task<void> {
        for (const auto* key : {"a", "a", "a", "b", "c"})
            recorder.enqueue(gate, key);
        co_await gate.close(false);
    };
    testkit::run(loop, all);
    CHECK(recorder.served == "abcaa");
    CHECK(recorder.peak == 3);
}

TEST_CASE("a timeout or a full queue asks the caller to retry, and leaks no permit")
{
    boost::asio::io_context loop{1};
    auto limits = make_limits(1, 1);
    limits.max_waiting = 1;
    limits.wait_timeout = 0s;
    fair_queue shared(limits);
    auto all = [&]() -> async::task<void> {
        {
            const auto held = co_await shared.acquire("a");
            bool is_busy = false;
            try {
                const auto never = co_await shared.acquire("a");
            }
            catch (const async::busy&) {
                is_busy = true;
            }
            CHECK(is_busy);
        }
        const auto again = co_await shared.acquire("a");
    };
    testkit::run(loop, all);
}
