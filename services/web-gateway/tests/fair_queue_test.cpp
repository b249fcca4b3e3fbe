#include "handlers/boundary/fair_queue.hpp"

#include "coursegate/async/gate.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

fair_queue::limits limits(std::size_t of_one, std::size_t at_once)
{
    fair_queue::limits out;
    out.of_one = of_one;
    out.at_once = at_once;
    out.waiting = 30;
    return out;
}

// Who was served, in this order.
struct counter
{
    counter(const fair_queue::limits& l) : shared(l) {}

    void ask(async::gate& gate, const std::string& who, bool goes_first = false)
    {
        gate.spawn("turn", [this, who, goes_first]() -> async::task<void> {
            const auto mine = co_await shared.take(who, goes_first);
            served += who;
            most = std::max(most, ++now);
            co_await testkit::yield();
            --now;
        });
    }

    fair_queue shared;
    std::string served;
    int now = 0;
    int most = 0;
};

} // namespace

TEST_CASE("a caller who asks thirty times at once keeps others waiting for one turn")
{
    boost::asio::io_context loop{1};
    counter c(limits(2, 2));
    async::gate gate(loop.get_executor());
    auto all = [&]() -> async::task<void> {
        for (int i = 0; i < 20; ++i)
            c.ask(gate, "a");
        co_await testkit::yield();
        c.ask(gate, "b");
        c.ask(gate, "c");
        c.ask(gate, "k", true);
        co_await gate.close(false);
    };
    testkit::run(loop, all);
    CHECK(c.served.size() == 23);
    CHECK(c.most == 2);
    CHECK(c.served.find('k') < c.served.find('b')); // goes first
    CHECK(c.served.find('b') < 8);
    CHECK(c.served.find('c') < 8);
}

TEST_CASE("where there is room for everybody, only one's own requests wait for each other")
{
    boost::asio::io_context loop{1};
    counter c(limits(1, 0));
    async::gate gate(loop.get_executor());
    auto all = [&]() -> async::task<void> {
        for (const auto* who : {"a", "a", "a", "b", "c"})
            c.ask(gate, who);
        co_await gate.close(false);
    };
    testkit::run(loop, all);
    CHECK(c.served == "abcaa");
    CHECK(c.most == 3);
}

TEST_CASE("who waits too long, or among too many, is told to come back, and takes no place along")
{
    boost::asio::io_context loop{1};
    auto l = limits(1, 1);
    l.waiting = 1;
    l.patience = 0s;
    fair_queue shared(l);
    auto all = [&]() -> async::task<void> {
        {
            const auto held = co_await shared.take("a");
            bool is_busy = false;
            try {
                const auto never = co_await shared.take("a");
            }
            catch (const async::busy&) {
                is_busy = true;
            }
            CHECK(is_busy);
        }
        const auto again = co_await shared.take("a");
    };
    testkit::run(loop, all);
}
