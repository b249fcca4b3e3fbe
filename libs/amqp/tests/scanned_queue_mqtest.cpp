#include "../src/queue_scan.hpp"
#include "fixture.hpp"

#include "coursegate/amqp/topology_guard.hpp"

#include <future>

using namespace coursegate;
using namespace coursegate::amqp;

namespace {

// One message for each character of `ids`.
void send_one_per_letter(
    fixture& fixture, const std::string& exchange, const std::string& key, const std::string& ids)
{
    sender out(fixture.settings);
    for (const char id : ids) {
        copy outgoing;
        outgoing.message_id = outgoing.body = std::string(1, id);
        outgoing.headers = {{"x-reason", "not JSON"}, {"x-origin-user", "claimed"}};
        out.send({exchange, key, outgoing}, [] {});
    }
    out.wait_for_all_confirms();
}

std::string letters_in(fixture& fixture, const std::string& queue)
{
    std::string out;
    for (const auto& m : fixture.inspect().peek(queue, 100))
        out += m.body;
    return out;
}

void redeclare_quorum_queue(fixture& fixture, const std::string& queue, arguments extra_arguments = {})
{
    extra_arguments.emplace_back("x-queue-type", "quorum");
    const auto link = connect_to_any(fixture.settings, "test");
    link->delete_queue(queue);
    link->declare_queue(queue, extra_arguments);
    link->close();
}

} // namespace

TEST_CASE("more scans than RabbitMQ 4's default delivery limit lose nothing", "[scans]")
{
    fixture fixture;
    for (const auto& queue : {fixture.dead_queue_name(), fixture.name("unrouted")}) {
        send_one_per_letter(fixture, "", queue, "abc");
        for (int scan = 0; scan < 23; ++scan)
            REQUIRE(letters_in(fixture, queue) == "abc");
    }
}

TEST_CASE(
    "a dead queue without a delivery limit is replaced and keeps its messages, even if two callers do it",
    "[scans]")
{
    fixture fixture;
    redeclare_quorum_queue(fixture, fixture.dead_queue_name());
    send_one_per_letter(fixture, "", fixture.dead_queue_name(), "abc");
    for (int scan = 0; scan < 20; ++scan) // on RabbitMQ 4 the next delivery is the last
        REQUIRE(letters_in(fixture, fixture.dead_queue_name()) == "abc");

    const auto restore = [&] { topology_guard(fixture.settings, fixture.declared_topology).restore(); };
    auto other = std::async(std::launch::async, restore);
    restore();
    other.get();

    send_one_per_letter(fixture, fixture.name("work.copies"), fixture.dead_queue_name(), "d");
    CHECK(letters_in(fixture, fixture.dead_queue_name()) == "abcd");
    CHECK(fixture.inspect().peek(fixture.dead_queue_name(), 4).at(0).reason() == "not JSON");
    CHECK_FALSE(fixture.inspect().queue_depth(fixture.dead_queue_name() + ".holding").has_value());
    const arguments without_limit{{"x-queue-type", "quorum"}};
    CHECK_THROWS_AS(
        connect_to_any(fixture.settings, "test")->declare_queue(fixture.dead_queue_name(), without_limit),
        refused_by_broker);
}

TEST_CASE("unrouted events keep their routing key and publisher when their queue is replaced", "[scans]")
{
    fixture fixture;
    const auto unrouted = fixture.name("unrouted");
    redeclare_quorum_queue(
        fixture, unrouted, {{"x-max-length", std::int64_t{10'000}}, {"x-overflow", "drop-head"}});
    connect_to_any(fixture.settings, "test")->bind(unrouted, unrouted, "*.*");
    send_one_per_letter(fixture, fixture.name("events"), "wanted.v1", "a");
    send_one_per_letter(fixture, fixture.name("events"), "unwanted.v1", "b");

    fixture.declared_topology.queues[0].bindings.emplace_back("wanted.v1");
    declare_topology(fixture.settings, fixture.declared_topology);

    CHECK(fixture.inspect().republish_unrouted({"wanted.v1"}, 10) == 1);
    CHECK(fixture.inspect().drain(fixture.name(), 10).at(0).header("x-origin-user") ==
          fixture.settings.addresses[0].user);
    CHECK(letters_in(fixture, unrouted) == "b");
}

TEST_CASE("an interrupted replacement is finished by the next declaration", "[scans]")
{
    fixture fixture;
    const auto holding = fixture.dead_queue_name() + ".holding";
    redeclare_quorum_queue(fixture, holding, {{"x-delivery-limit", std::int64_t{1'000'000'000}}});
    SECTION("while the old queue was emptied")
    {
        redeclare_quorum_queue(fixture, fixture.dead_queue_name());
        send_one_per_letter(fixture, "", holding, "a");
        send_one_per_letter(fixture, "", fixture.dead_queue_name(), "b");
    }
    SECTION("after the old queue was deleted")
    {
        connect_to_any(fixture.settings, "test")->delete_queue(fixture.dead_queue_name());
        send_one_per_letter(fixture, "", holding, "ab");
    }
    declare_topology(fixture.settings, fixture.declared_topology);
    CHECK(letters_in(fixture, fixture.dead_queue_name()) == "ab");
    CHECK_FALSE(fixture.inspect().queue_depth(holding).has_value());
}

TEST_CASE("a retried message whose consumers keep disconnecting ends as a dead letter", "[scans]")
{
    fixture fixture;
    send_one_per_letter(fixture, "", fixture.name("work.retry.1s"), "a");
    REQUIRE(testkit::eventually(60s, [&] {
        for (int crash = 0; crash < 10; ++crash)
            connect_to_any(fixture.settings, "test")->consume(fixture.name(), "crashes");
        return fixture.depth(fixture.dead_queue_name()) == 1;
    }));
    CHECK(letters_in(fixture, fixture.dead_queue_name()) == "a");
}

TEST_CASE("scans of a retry queue at most end the delay early", "[scans]")
{
    fixture fixture;
    const auto retry = fixture.name("work.retry.10m");
    send_one_per_letter(fixture, "", retry, "a");
    for (int scan = 0; scan < 23; ++scan)
        letters_in(fixture, retry);
    CHECK(
        testkit::eventually(30s, [&] { return fixture.depth(retry) + fixture.depth(fixture.name()) == 1; }));
}
