#include "../src/queue_scan.hpp"
#include "fixture.hpp"

#include "coursegate/amqp/topology_guard.hpp"

#include <future>

using namespace coursegate;
using namespace coursegate::amqp;

namespace {

// One message for each character of `ids`.
void send_lettered(fixture& f, const std::string& exchange, const std::string& key, const std::string& ids)
{
    sender out(f.settings);
    for (const char id : ids) {
        copy c;
        c.message_id = c.body = std::string(1, id);
        c.headers = {{"x-reason", "not JSON"}, {"x-origin-user", "claimed"}};
        out.send({exchange, key, c}, [] {});
    }
    out.wait_for_all_confirms();
}

std::string letters_in(fixture& f, const std::string& queue)
{
    std::string out;
    for (const auto& m : f.inspect().peek(queue, 100))
        out += m.body;
    return out;
}

void redeclare_quorum_queue(fixture& f, const std::string& queue, arguments a = {})
{
    a.emplace_back("x-queue-type", "quorum");
    const auto c = connect_to_any(f.settings, "test");
    c->delete_queue(queue);
    c->declare_queue(queue, a);
    c->close();
}

} // namespace

TEST_CASE("more scans than RabbitMQ 4's default delivery limit lose nothing", "[scans]")
{
    fixture f;
    for (const auto& queue : {f.dead_queue_name(), f.name("unrouted")}) {
        send_lettered(f, "", queue, "abc");
        for (int scan = 0; scan < 23; ++scan)
            REQUIRE(letters_in(f, queue) == "abc");
    }
}

TEST_CASE(
    "a dead queue without a delivery limit is replaced with its messages, by two callers at once", "[scans]")
{
    fixture f;
    redeclare_quorum_queue(f, f.dead_queue_name());
    send_lettered(f, "", f.dead_queue_name(), "abc");
    for (int scan = 0; scan < 20; ++scan) // on RabbitMQ 4 the next delivery is the last
        REQUIRE(letters_in(f, f.dead_queue_name()) == "abc");

    const auto restore = [&] { topology_guard(f.settings, f.wanted).restore(); };
    auto other = std::async(std::launch::async, restore);
    restore();
    other.get();

    send_lettered(f, f.name("work.copies"), f.dead_queue_name(), "d");
    CHECK(letters_in(f, f.dead_queue_name()) == "abcd");
    CHECK(f.inspect().peek(f.dead_queue_name(), 4).at(0).reason() == "not JSON");
    CHECK_FALSE(f.inspect().queue_depth(f.dead_queue_name() + ".holding").has_value());
    const arguments without_limit{{"x-queue-type", "quorum"}};
    CHECK_THROWS_AS(connect_to_any(f.settings, "test")->declare_queue(f.dead_queue_name(), without_limit),
        refused_by_broker);
}

TEST_CASE("unrouted events keep their routing key and publisher when their queue is replaced", "[scans]")
{
    fixture f;
    const auto unrouted = f.name("unrouted");
    redeclare_quorum_queue(
        f, unrouted, {{"x-max-length", std::int64_t{10'000}}, {"x-overflow", "drop-head"}});
    connect_to_any(f.settings, "test")->bind(unrouted, unrouted, "*.*");
    send_lettered(f, f.name("events"), "wanted.v1", "a");
    send_lettered(f, f.name("events"), "unwanted.v1", "b");

    f.wanted.queues[0].bindings.emplace_back("wanted.v1");
    declare_topology(f.settings, f.wanted);

    CHECK(f.inspect().republish_unrouted({"wanted.v1"}, 10) == 1);
    CHECK(f.inspect().drain(f.name(), 10).at(0).header("x-origin-user") == f.settings.addresses[0].user);
    CHECK(letters_in(f, unrouted) == "b");
}

TEST_CASE("an interrupted replacement is finished by the next declaration", "[scans]")
{
    fixture f;
    const auto holding = f.dead_queue_name() + ".holding";
    redeclare_quorum_queue(f, holding, {{"x-delivery-limit", std::int64_t{1'000'000'000}}});
    SECTION("while the old queue was emptied")
    {
        redeclare_quorum_queue(f, f.dead_queue_name());
        send_lettered(f, "", holding, "a");
        send_lettered(f, "", f.dead_queue_name(), "b");
    }
    SECTION("after the old queue was deleted")
    {
        connect_to_any(f.settings, "test")->delete_queue(f.dead_queue_name());
        send_lettered(f, "", holding, "ab");
    }
    declare_topology(f.settings, f.wanted);
    CHECK(letters_in(f, f.dead_queue_name()) == "ab");
    CHECK_FALSE(f.inspect().queue_depth(holding).has_value());
}

TEST_CASE("a retried message whose consumers keep disconnecting ends as a dead letter", "[scans]")
{
    fixture f;
    send_lettered(f, "", f.name("work.retry.1s"), "a");
    REQUIRE(testkit::eventually(60s, [&] {
        for (int crash = 0; crash < 10; ++crash)
            connect_to_any(f.settings, "test")->consume(f.name(), "crashes");
        return f.depth(f.dead_queue_name()) == 1;
    }));
    CHECK(letters_in(f, f.dead_queue_name()) == "a");
}

TEST_CASE("scans of a retry queue at most end the delay early", "[scans]")
{
    fixture f;
    const auto retry = f.name("work.retry.10m");
    send_lettered(f, "", retry, "a");
    for (int scan = 0; scan < 23; ++scan)
        letters_in(f, retry);
    CHECK(testkit::eventually(30s, [&] { return f.depth(retry) + f.depth(f.name()) == 1; }));
}
