#include "../src/ack_tracker.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <random>
#include <set>
#include <vector>

using coursegate::amqp::ack_tracker;

namespace Catch {
template <>
struct StringMaker<ack_tracker::command>
{
    static std::string convert(const ack_tracker::command& command)
    {
        return (command.requeue ? "requeue " : "ack ") + std::to_string(command.tag) +
               (command.multiple ? " multiple" : "");
    }
};
} // namespace Catch

namespace {

using commands = std::vector<ack_tracker::command>;

ack_tracker::command ack_one(std::uint64_t tag)
{
    return {.tag = tag, .multiple = false, .requeue = false};
}

ack_tracker::command ack_up_to(std::uint64_t tag)
{
    return {.tag = tag, .multiple = true, .requeue = false};
}

ack_tracker::command requeue_one(std::uint64_t tag)
{
    return {.tag = tag, .multiple = false, .requeue = true};
}

ack_tracker tracker_with_deliveries(int count)
{
    ack_tracker tracker;
    for (int tag = 1; tag <= count; ++tag)
        tracker.record_delivery(static_cast<std::uint64_t>(tag));
    return tracker;
}

} // namespace

TEST_CASE("messages done in order are acked together")
{
    auto tracker = tracker_with_deliveries(5);
    for (const int tag : {1, 2, 3})
        tracker.settle(static_cast<std::uint64_t>(tag), /*requeue=*/false);
    CHECK(tracker.take_commands() == commands{ack_up_to(3)});
    CHECK(tracker.take_commands().empty());
    tracker.settle(4, /*requeue=*/false);
    CHECK(tracker.take_commands() == commands{ack_one(4)});
    CHECK(tracker.unsettled_count() == 1);
}

TEST_CASE("a slow handler is never acked by the faster ones behind it, and does not hold them up")
{
    auto tracker = tracker_with_deliveries(4);
    tracker.settle(3, /*requeue=*/false);
    tracker.settle(2, /*requeue=*/false);
    CHECK(tracker.take_commands() == commands{ack_one(2), ack_one(3)});
    tracker.settle(1, /*requeue=*/false);
    CHECK(tracker.take_commands() == commands{ack_one(1)});
    tracker.settle(4, /*requeue=*/false);
    CHECK(tracker.take_commands() == commands{ack_one(4)});
}

TEST_CASE("a requeued message is not acked with its neighbours")
{
    auto tracker = tracker_with_deliveries(4);
    tracker.settle(1, /*requeue=*/false);
    tracker.settle(2, /*requeue=*/true);
    tracker.settle(3, /*requeue=*/false);
    CHECK(tracker.take_commands() == commands{requeue_one(2), ack_up_to(3)});
    CHECK(tracker.unsettled_count() == 1);
}

TEST_CASE("settling twice, or a tag of another connection, does nothing")
{
    auto tracker = tracker_with_deliveries(2);
    tracker.settle(1, /*requeue=*/false);
    tracker.settle(1, /*requeue=*/true);
    tracker.settle(77, /*requeue=*/false);
    tracker.settle(0, /*requeue=*/false);
    CHECK(tracker.take_commands() == commands{ack_one(1)});
    tracker.clear();
    tracker.settle(2, /*requeue=*/false);
    CHECK(tracker.take_commands().empty());
    tracker.record_delivery(1);
    tracker.settle(1, /*requeue=*/false);
    CHECK(tracker.take_commands() == commands{ack_one(1)});
}

// Models the broker: which tags a sequence of commands acks.
TEST_CASE("random histories: the broker ends up with exactly the decisions of the handlers")
{
    const auto seed = std::random_device{}();
    CAPTURE(seed);
    std::mt19937 random{seed};
    const auto below = [&](std::uint64_t n) {
        return std::uniform_int_distribution<std::uint64_t>(0, n - 1)(random);
    };
    for (int history = 0; history < 500; ++history) {
        ack_tracker tracker;
        std::uint64_t next = 1;
        std::set<std::uint64_t> running, open_at_broker, acked, requeued, want_ack, want_requeue;
        const auto apply = [&] {
            for (const auto& command : tracker.take_commands()) {
                REQUIRE(open_at_broker.count(command.tag) == 1);
                for (auto at = open_at_broker.begin(); at != open_at_broker.end() && *at <= command.tag;) {
                    if (!command.multiple && *at != command.tag) {
                        ++at;
                        continue;
                    }
                    (command.requeue ? requeued : acked).insert(*at);
                    at = open_at_broker.erase(at);
                }
            }
        };
        for (int step = 0; step < 60; ++step) {
            if (below(2) == 0) {
                tracker.record_delivery(next);
                running.insert(next);
                open_at_broker.insert(next);
                ++next;
            }
            else if (!running.empty()) {
                const auto at =
                    std::next(running.begin(), static_cast<std::ptrdiff_t>(below(running.size())));
                const bool requeue = below(5) == 0;
                tracker.settle(*at, requeue);
                (requeue ? want_requeue : want_ack).insert(*at);
                running.erase(at);
            }
            if (below(3) == 0)
                apply();
        }
        apply();
        REQUIRE(acked == want_ack);
        REQUIRE(requeued == want_requeue);
        REQUIRE(open_at_broker == running);
        REQUIRE(tracker.unsettled_count() == running.size());
    }
}
