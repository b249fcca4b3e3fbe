#include "../src/connection.hpp"
#include "fixture.hpp"

#include <array>
#include <thread>

using namespace coursegate;
using namespace coursegate::amqp;

namespace {

copy copy_for(const std::string& queue, const std::string& id)
{
    copy outgoing;
    outgoing.queue = queue;
    outgoing.body = "{\"id\":\"" + id + "\"}";
    outgoing.message_id = id;
    outgoing.type = "lesson_passed";
    outgoing.headers["x-attempts"] = "8";
    outgoing.headers["x-reason"] = "attempts ran out";
    return outgoing;
}

} // namespace

TEST_CASE("depth distinguishes an empty queue from a missing one, repeatedly")
{
    fixture fixture;
    CHECK(fixture.inspect().queue_depth(fixture.name()) == std::uint64_t{0});
    CHECK_FALSE(fixture.inspect().queue_depth(fixture.name("nowhere")).has_value());
    CHECK_FALSE(fixture.inspect().queue_depth(fixture.name("nowhere")).has_value());
    CHECK(fixture.inspect().queue_depth(fixture.name()) == std::uint64_t{0});
}

TEST_CASE("inspecting dead letters keeps their order; a redrive requeues the selected ones as new")
{
    fixture fixture;
    fixture.run([&]() -> async::task<void> {
        for (const auto* const id : {"a", "b", "c"}) {
            auto c = copy_for(fixture.dead_queue_name(), id);
            co_await fixture.publisher->publish_copy(c);
        }
    });
    CHECK(fixture.inspect().peek(fixture.dead_queue_name(), 1).size() == 1);
    dead_letters letters(fixture.settings);
    const auto seen = [&] {
        std::string out;
        letters.for_each_message("work", 10, [&](const dead_letter& m) { out += m.message_id; });
        return out;
    };
    CHECK(seen() == "abc");
    CHECK(fixture.inspect().peek(fixture.dead_queue_name(), 10).at(1).headers.at("x-reason") ==
          "attempts ran out");

    CHECK(letters.redrive("work", {"a", "c", "nobody's"}) == 2);
    CHECK(seen() == "b");
    const auto arrived = fixture.inspect().drain(fixture.name(), 10);
    REQUIRE(arrived.size() == 2);
    CHECK(arrived[0].message_id == "a");
    CHECK(arrived[1].message_id == "c");
    CHECK(arrived[0].headers.count("x-attempts") == 0);
    CHECK(arrived[0].headers.count("x-reason") == 0);
    CHECK(arrived[0].headers.at("x-origin-user") == fixture.settings.addresses[0].user);
    CHECK(letters.delete_messages("work", {"b"}) == 1);
    CHECK(seen().empty());
}

TEST_CASE("two concurrent readers both see all dead letters, and a redriven one is requeued once")
{
    fixture fixture;
    constexpr int count = 300;
    fixture.run([&]() -> async::task<void> {
        for (int i = 0; i < count; ++i) {
            auto c = copy_for(fixture.dead_queue_name(), std::to_string(i));
            co_await fixture.publisher->publish_copy(c);
        }
    });
    std::array<int, 2> seen{};
    std::vector<std::thread> readers;
    for (auto& entry : seen)
        readers.emplace_back([&fixture, &entry] {
            for (int again = 0; again < 3; ++again)
                dead_letters(fixture.settings).for_each_message("work", 1'000, [&entry](const dead_letter&) {
                    ++entry;
                });
        });
    for (auto& p : readers)
        p.join();
    CHECK(seen == std::array<int, 2>{3 * count, 3 * count});

    std::set<std::string> every_second; // acked one by one, and none of them comes back
    for (int i = 0; i < count; i += 2)
        every_second.insert(std::to_string(i));
    CHECK(dead_letters(fixture.settings).redrive("work", every_second) == count / 2);
    CHECK(fixture.inspect().peek(fixture.dead_queue_name(), 1'000).size() == count / 2);
    CHECK(fixture.inspect().drain(fixture.name(), 1'000).size() == count / 2);
}

TEST_CASE("handled messages are recorded, but for a uses_inbox queue only redriven ones")
{
    fixture fixture;
    fixture.declared_topology.queues[0].uses_inbox = GENERATE(true, false);
    const std::size_t others = fixture.declared_topology.queues[0].uses_inbox ? 0 : 1;
    std::vector<std::string> recorded;
    fixture.run([&]() -> async::task<void> {
        events::subscriptions received;
        int attempt_count = 0;
        received.on<events::lesson_passed>("work", "test.on_lesson_passed",
            [&](const events::lesson_passed&, events::message_context&) -> async::task<events::verdict> {
                co_return ++attempt_count == 1 ? events::verdict::dead_letter("not yet")
                                               : events::verdict::ack();
            });
        consumer reader(fixture.loop.get_executor(), fixture.settings, fixture.declared_topology, received,
            *fixture.publisher, [&](std::string queue, std::string id) -> async::task<void> {
                recorded.push_back(queue + " " + id);
                co_return;
            });
        co_await reader.start();
        const auto two = make_messages(1, 2);
        co_await fixture.publish(two);
        const bool parked = co_await testkit::eventually_async(
            20s, [&] { return fixture.depth(fixture.dead_queue_name()) == 1; });
        CHECK(parked);
        CHECK(co_await testkit::eventually_async(20s, [&] { return recorded.size() == others; }));
        const std::set<std::string> both{two[0].message_id, two[1].message_id};
        dead_letters(fixture.settings).request_redrive("work", both);
        const bool done =
            co_await testkit::eventually_async(20s, [&] { return recorded.size() == others + 1; });
        CHECK(done);
        CHECK(recorded.back() == "work " + two[0].message_id);
        co_await reader.stop();
    });
    CHECK(fixture.depth(fixture.dead_queue_name()) == 0);
}

TEST_CASE("a redrive into a queue that is not there loses nothing")
{
    fixture fixture;
    fixture.run([&]() -> async::task<void> {
        auto c = copy_for(fixture.dead_queue_name(), "a");
        co_await fixture.publisher->publish_copy(c);
    });
    connect_to_any(fixture.settings, "test")->delete_queue(fixture.name());
    CHECK_THROWS_WITH(dead_letters(fixture.settings).redrive("work", {"a"}),
        Catch::Contains("rejected a message republished"));
    CHECK(testkit::eventually(30s, [&] { return fixture.depth(fixture.dead_queue_name()) == 1; }));
}

TEST_CASE("the broker's own dead letters are readable: x-death as text")
{
    fixture fixture;
    fixture.run([&]() -> async::task<void> {
        auto c = copy_for(fixture.name() + ".retry.1s", "a");
        co_await fixture.publisher->publish_copy(c);
        // Its time to live takes it back to the queue.
        const bool back =
            co_await testkit::eventually_async(10s, [&] { return fixture.depth(fixture.name()) == 1; });
        CHECK(back);
    });
    const auto arrived = fixture.inspect().drain(fixture.name(), 10);
    REQUIRE(arrived.size() == 1);
    CHECK_THAT(arrived[0].headers.at("x-death"), Catch::Contains("\"reason\":\"expired\""));
}

TEST_CASE("a manual publish reports that a queue accepted the message")
{
    fixture fixture;
    CHECK(fixture.inspect().publish("lesson_passed.v1", copy_for("", "by-hand")));
    CHECK(testkit::eventually(30s, [&] { return fixture.depth(fixture.name()) == 1; }));
}

TEST_CASE("the topology can be declared any number of times, and removed")
{
    fixture fixture;
    declare_topology(fixture.settings, fixture.declared_topology);
    declare_topology(fixture.settings, fixture.declared_topology);
    CHECK(fixture.inspect().queue_depth(fixture.dead_queue_name()).has_value());
    CHECK(fixture.inspect().queue_depth(fixture.name() + ".retry.10m").has_value());
    delete_topology(fixture.settings, fixture.declared_topology);
    CHECK_FALSE(fixture.inspect().queue_depth(fixture.name()).has_value());
    CHECK_FALSE(fixture.inspect().queue_depth(fixture.broker.prefix() + ".unrouted").has_value());
}

TEST_CASE("an inspector without a broker throws dependency_down")
{
    settings s;
    s.addresses = parse_addresses(base::secret("amqp://u:p@127.0.0.1:1"));
    CHECK_THROWS_AS(inspector(s), base::dependency_down);
}
