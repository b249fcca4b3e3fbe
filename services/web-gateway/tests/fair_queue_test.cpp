#include "handlers/middleware/fair_queue.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

fair_queue::limits make_limits(std::size_t per_caller, std::size_t total)
{
    fair_queue::limits out;
    out.per_caller = per_caller;
    out.total = total;
    out.max_waiting = 30;
    return out;
}

// Records in `served` the callers in the order of their turns, and in `peak` the most that ran at once.
struct queue_recorder
{
    queue_recorder(const fair_queue::limits& limits) : queue(limits) {}

    void enqueue(async::task_group& gate, const std::string& key, bool goes_first = false)
    {
        gate.spawn("turn", [this, key, goes_first]() -> async::task<void> {
            const auto slot = co_await queue.acquire(key, goes_first);
            served += key;
            peak = std::max(peak, ++running);
            co_await testkit::yield();
            --running;
        });
    }

    fair_queue queue;
    std::string served;
    int running = 0;
    int peak = 0;
};

} // namespace

TEST_CASE("a caller with twenty requests at once keeps others waiting for one turn only")
{
    boost::asio::io_context loop{1};
    queue_recorder recorder(make_limits(/*per_caller=*/2, /*total=*/2));
    async::task_group gate(loop.get_executor());
    auto all = [&]() -> async::task<void> {
        for (int i = 0; i < 20; ++i)
            recorder.enqueue(gate, "a");
        co_await testkit::yield();
        recorder.enqueue(gate, "b");
        recorder.enqueue(gate, "c");
        recorder.enqueue(gate, "k", /*goes_first=*/true);
        co_await gate.close(/*cancel=*/false);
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
    queue_recorder recorder(make_limits(/*per_caller=*/1, /*total=*/0));
    async::task_group gate(loop.get_executor());
    auto all = [&]() -> async::task<void> {
        for (const auto* key : {"a", "a", "a", "b", "c"})
            recorder.enqueue(gate, key);
        co_await gate.close(/*cancel=*/false);
    };
    testkit::run(loop, all);
    CHECK(recorder.served == "abcaa");
    CHECK(recorder.peak == 3);
}

TEST_CASE("a timeout or a full queue asks the caller to retry, and leaks no permit")
{
    boost::asio::io_context loop{1};
    auto limits = make_limits(/*per_caller=*/1, /*total=*/1);
    limits.max_waiting = 1;
    limits.wait_timeout = 0s;
    fair_queue queue(limits);
    auto all = [&]() -> async::task<void> {
        {
            const auto held = co_await queue.acquire("a");
            bool is_busy = false;
            try {
                const auto never = co_await queue.acquire("a");
            }
            catch (const async::busy&) {
                is_busy = true;
            }
            CHECK(is_busy);
        }
        const auto again = co_await queue.acquire("a");
    };
    testkit::run(loop, all);
}
