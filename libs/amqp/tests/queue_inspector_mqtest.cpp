#include "../src/connection.hpp"
#include "fixture.hpp"

#include <array>
#include <thread>

using namespace coursegate;
using namespace coursegate::amqp;

namespace {

copy copy_for(const std::string& queue, const std::string& id)
{
    copy c;
    c.queue = queue;
    c.body = "{\"id\":\"" + id + "\"}";
    c.message_id = id;
    c.type = "lesson_passed";
    c.headers["x-attempts"] = "8";
    c.headers["x-reason"] = "attempts ran out";
    return c;
}

} // namespace

TEST_CASE("depth distinguishes an empty queue from a missing one, repeatedly")
{
    fixture f;
    CHECK(f.inspect().queue_depth(f.name()) == std::uint64_t{0});
    CHECK_FALSE(f.inspect().queue_depth(f.name("nowhere")).has_value());
    CHECK_FALSE(f.inspect().queue_depth(f.name("nowhere")).has_value());
    CHECK(f.inspect().queue_depth(f.name()) == std::uint64_t{0});
}

TEST_CASE("inspecting dead letters keeps their order; a redrive requeues the selected ones as new")
{
    fixture f;
    f.run([&]() -> async::task<void> {
        for (const auto* const id : {"a", "b", "c"}) {
            auto c = copy_for(f.dead_queue_name(), id);
            co_await f.out->publish_copy(c);
        }
    });
    CHECK(f.inspect().peek(f.dead_queue_name(), 1).size() == 1);
    dead_letters letters(f.settings);
    const auto seen = [&] {
        std::string out;
        letters.for_each_message("work", 10, [&](const dead_letter& m) { out += m.message_id; });
        return out;
    };
    CHECK(seen() == "abc");
    CHECK(f.inspect().peek(f.dead_queue_name(), 10).at(1).headers.at("x-reason") == "attempts ran out");

    CHECK(letters.redrive("work", {"a", "c", "nobody's"}) == 2);
    CHECK(seen() == "b");
    const auto arrived = f.inspect().drain(f.name(), 10);
    REQUIRE(arrived.size() == 2);
    CHECK(arrived[0].message_id == "a");
    CHECK(arrived[1].message_id == "c");
    CHECK(arrived[0].headers.count("x-attempts") == 0);
    CHECK(arrived[0].headers.count("x-reason") == 0);
    CHECK(arrived[0].headers.at("x-origin-user") == f.settings.addresses[0].user);
    CHECK(letters.delete_messages("work", {"b"}) == 1);
    CHECK(seen().empty());
}

TEST_CASE("two concurrent readers both see all dead letters, and a redriven one is requeued once")
{
    fixture f;
    constexpr int count = 300;
    f.run([&]() -> async::task<void> {
        for (int i = 0; i < count; ++i) {
            auto c = copy_for(f.dead_queue_name(), std::to_string(i));
            co_await f.out->publish_copy(c);
        }
    });
    std::array<int, 2> seen{};
    std::vector<std::thread> people;
    for (auto& n : seen)
        people.emplace_back([&f, &n] {
            for (int again = 0; again < 3; ++again)
                dead_letters(f.settings).for_each_message("work", 1'000, [&n](const dead_letter&) { ++n; });
        });
    for (auto& p : people)
        p.join();
    CHECK(seen == std::array<int, 2>{3 * count, 3 * count});

    std::set<std::string> every_second; // acked one by one, and none of them comes back
    for (int i = 0; i < count; i += 2)
        every_second.insert(std::to_string(i));
    CHECK(dead_letters(f.settings).redrive("work", every_second) == count / 2);
    CHECK(f.inspect().peek(f.dead_queue_name(), 1'000).size() == count / 2);
    CHECK(f.inspect().drain(f.name(), 1'000).size() == count / 2);
}

TEST_CASE("handled messages are recorded, but for a uses_inbox queue only redriven ones")
{
    fixture f;
    f.wanted.queues[0].uses_inbox = GENERATE(true, false);
    const std::size_t others = f.wanted.queues[0].uses_inbox ? 0 : 1;
    std::vector<std::string> noted;
    f.run([&]() -> async::task<void> {
        events::subscriptions received;
        int attempt_count = 0;
        received.on<events::lesson_passed>("work", "test.on_lesson_passed",
            [&](const events::lesson_passed&, events::message_context&) -> async::task<events::verdict> {
                co_return ++attempt_count == 1 ? events::verdict::dead_letter("not yet")
                                               : events::verdict::ack();
            });
        consumer reader(f.loop.get_executor(), f.settings, f.wanted, received, *f.out,
            [&](std::string queue, std::string id) -> async::task<void> {
                noted.push_back(queue + " " + id);
                co_return;
            });
        co_await reader.start();
        const auto two = make_messages(1, 2);
        co_await f.publish(two);
        const bool parked =
            co_await testkit::eventually_async(20s, [&] { return f.depth(f.dead_queue_name()) == 1; });
        CHECK(parked);
        CHECK(co_await testkit::eventually_async(20s, [&] { return noted.size() == others; }));
        const std::set<std::string> both{two[0].message_id, two[1].message_id};
        dead_letters(f.settings).request_redrive("work", both);
        const bool done = co_await testkit::eventually_async(20s, [&] { return noted.size() == others + 1; });
        CHECK(done);
        CHECK(noted.back() == "work " + two[0].message_id);
        co_await reader.stop();
    });
    CHECK(f.depth(f.dead_queue_name()) == 0);
}

TEST_CASE("a redrive into a queue that is not there loses nothing")
{
    fixture f;
    f.run([&]() -> async::task<void> {
        auto c = copy_for(f.dead_queue_name(), "a");
        co_await f.out->publish_copy(c);
    });
    connect_to_any(f.settings, "test")->delete_queue(f.name());
    CHECK_THROWS_WITH(
        dead_letters(f.settings).redrive("work", {"a"}), Catch::Contains("rejected a message republished"));
    CHECK(testkit::eventually(30s, [&] { return f.depth(f.dead_queue_name()) == 1; }));
}

TEST_CASE("the broker's own dead letters are readable: x-death as text")
{
    fixture f;
    f.run([&]() -> async::task<void> {
        auto c = copy_for(f.name() + ".retry.1s", "a");
        co_await f.out->publish_copy(c);
        // Its time to live takes it back to the queue.
        const bool back = co_await testkit::eventually_async(10s, [&] { return f.depth(f.name()) == 1; });
        CHECK(back);
    });
    const auto arrived = f.inspect().drain(f.name(), 10);
    REQUIRE(arrived.size() == 1);
    CHECK_THAT(arrived[0].headers.at("x-death"), Catch::Contains("\"reason\":\"expired\""));
}

TEST_CASE("a manual publish reports whether a queue accepted the message")
{
    fixture f;
    CHECK(f.inspect().publish("lesson_passed.v1", copy_for("", "by-hand")));
    CHECK(testkit::eventually(30s, [&] { return f.depth(f.name()) == 1; }));
}

TEST_CASE("the topology can be declared any number of times, and removed")
{
    fixture f;
    declare_topology(f.settings, f.wanted);
    declare_topology(f.settings, f.wanted);
    CHECK(f.inspect().queue_depth(f.dead_queue_name()).has_value());
    CHECK(f.inspect().queue_depth(f.name() + ".retry.10m").has_value());
    delete_topology(f.settings, f.wanted);
    CHECK_FALSE(f.inspect().queue_depth(f.name()).has_value());
    CHECK_FALSE(f.inspect().queue_depth(f.broker.prefix() + ".unrouted").has_value());
}

TEST_CASE("an inspector without a broker throws dependency_down")
{
    settings s;
    s.addresses = parse_addresses(base::secret("amqp://u:p@127.0.0.1:1"));
    CHECK_THROWS_AS(inspector(s), base::dependency_down);
}
