#include "../src/topology_declaration.hpp"
#include "../src/topology_names.hpp"
#include "fixture.hpp"

#include "coursegate/amqp/topology_guard.hpp"

using namespace coursegate;
using namespace coursegate::amqp;

namespace {

// What an operator does to the broker manually.
std::unique_ptr<connection> operator_connection(const fixture& fixture)
{
    return connect_to_any(fixture.broker.settings(), "by hand");
}

void remove_binding(const fixture& fixture, const std::string& binding)
{
    operator_connection(fixture)->unbind(fixture.name(), listeners_exchange(fixture.broker.prefix()), "",
        binding_headers(fixture.declared_topology.queues.front(), binding));
}

} // namespace

TEST_CASE("deleted queues and exchanges are reported and restored")
{
    fixture fixture;
    topology_guard guard(fixture.broker.settings(), fixture.declared_topology);
    CHECK(guard.find_missing().empty());
    const auto listeners = listeners_exchange(fixture.broker.prefix());
    operator_connection(fixture)->delete_exchange(listeners);
    operator_connection(fixture)->delete_queue(fixture.dead_queue_name());
    CHECK(guard.find_missing() == std::vector<std::string>{listeners, fixture.dead_queue_name()});
    CHECK(guard.find_missing(topology_guard::scope::event_path) == std::vector<std::string>{listeners});
    guard.restore();
    CHECK(guard.find_missing().empty());
}

TEST_CASE("an unrouted event is republished once, and one without subscribers stays")
{
    fixture fixture;
    topology_guard guard(fixture.broker.settings(), fixture.declared_topology);
    fixture.run([&]() -> async::task<void> {
        operator_connection(fixture)->delete_exchange(listeners_exchange(fixture.broker.prefix()));
        co_await fixture.publish(make_messages(1, 3));
        auto strange = make_messages(4, 1);
        strange[0].routing_key = "lesson_passed.v9";
        co_await fixture.publish(strange);
    });
    const auto unrouted = fixture.broker.prefix() + ".unrouted";
    CHECK(testkit::eventually(30s, [&] { return fixture.depth(unrouted) == 4; }));
    guard.restore();
    CHECK(guard.find_missing().empty());
    CHECK(guard.republish_unrouted() == 3);
    CHECK(fixture.count_waiting() == 3);
    CHECK(testkit::eventually(10s, [&] { return fixture.depth(unrouted) == 1; }));
    CHECK(guard.republish_unrouted() == 0);
}

TEST_CASE("events are held while a queue is restored")
{
    fixture fixture;
    topology_guard guard(fixture.broker.settings(), fixture.declared_topology);
    operator_connection(fixture)->delete_queue(fixture.name());
    guard.divert_events();
    fixture.run([&]() -> async::task<void> { co_await fixture.publish(make_messages(1, 2)); });
    guard.restore();
    CHECK(guard.republish_unrouted() >= 2); // the publisher was told to send again what it had sent by then
    CHECK(fixture.count_waiting() == 2);
}

TEST_CASE("a removed binding fails the consumer's health check, loses no event, and is restored")
{
    fixture fixture;
    std::vector<std::int64_t> handled;
    fixture.set_handler(
        [&](const events::lesson_passed& event, events::message_context&) -> async::task<events::verdict> {
            handled.push_back(event.lesson_id);
            co_return events::verdict::ack();
        });
    topology_guard guard(fixture.broker.settings(), fixture.declared_topology);
    fixture.run([&]() -> async::task<void> {
        for (const auto* const binding : queue_binding_ids) {
            INFO("binding " << binding);
            const bool ready =
                co_await testkit::eventually_async(20s, [&] { return fixture.consumer->check().ok; });
            CHECK(ready);
            CHECK(guard.find_unbound().empty());
            remove_binding(fixture, binding);
            co_await fixture.publish(make_messages(std::ssize(handled) + 1, 2));
            const bool reported =
                co_await testkit::eventually_async(20s, [&] { return !fixture.consumer->check().ok; });
            CHECK(reported);
            CHECK_THAT(
                fixture.consumer->check().detail, Catch::Contains(fixture.name() + " is missing a binding"));
            CHECK(testkit::eventually(
                10s, [&] { return guard.find_unbound() == std::vector{fixture.name()}; }));
            guard.restore();
        }
        const bool again =
            co_await testkit::eventually_async(20s, [&] { return fixture.consumer->check().ok; });
        CHECK(again);
    });
    CHECK(handled == std::vector<std::int64_t>{1, 2, 3, 4});
}

TEST_CASE("the probes of one check share a connection")
{
    auto declared_topology = one_queue();
    declared_topology.queues.push_back(test_queue("second"));
    fixture fixture(declared_topology);
    testkit::tcp_proxy proxy{fixture.broker.url()};
    topology_guard guard(via_proxy(proxy, fixture.broker.settings()), fixture.declared_topology);
    const auto before = proxy.accepted_connections();
    CHECK(guard.find_unbound().empty());
    CHECK(proxy.accepted_connections() - before == 1);
}

TEST_CASE("events are held back for a queue that has lost both bindings")
{
    auto two = one_queue();
    two.queues.push_back(test_queue("log"));
    fixture fixture(two);
    topology_guard guard(fixture.broker.settings(), fixture.declared_topology);
    for (const auto* const binding : queue_binding_ids)
        remove_binding(fixture, binding);
    CHECK(guard.find_unbound() == std::vector{fixture.name()});
    fixture.run([&]() -> async::task<void> { co_await fixture.publish(make_messages(1, 2)); });
    CHECK(fixture.count_waiting() == 0);
    guard.restore();
    CHECK(guard.republish_unrouted() >= 2); // the publisher was told to send again what it had sent by then
    CHECK(fixture.count_waiting() == 2);
    CHECK(fixture.count_waiting("log") == 2);
}

TEST_CASE("a queue with a backlog that loses both bindings is noticed while somebody reads it")
{
    fixture fixture(one_queue(/*prefetch=*/1));
    bool may_finish = false;
    fixture.set_handler(
        [&](const events::lesson_passed&, events::message_context&) -> async::task<events::verdict> {
            co_await testkit::eventually_async(40s, [&] { return may_finish; });
            co_return events::verdict::ack();
        });
    topology_guard guard(fixture.broker.settings(), fixture.declared_topology);
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 3));
        for (const auto* const binding : queue_binding_ids)
            remove_binding(fixture, binding);
        CHECK(fixture.depth(fixture.name()) > 0);
        CHECK(guard.find_unbound() == std::vector{fixture.name()});
        may_finish = true;
    });
}

TEST_CASE("a queue with a backlog and no reader is probed once, and is bound again without probes")
{
    fixture fixture;
    topology_guard guard(fixture.broker.settings(), fixture.declared_topology);
    const auto lose_bindings = [&] {
        for (const auto* const binding : queue_binding_ids)
            remove_binding(fixture, binding);
    };
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 1));
        CHECK(testkit::eventually(10s, [&] { return fixture.depth(fixture.name()) == 1; }));
        lose_bindings();
        CHECK(guard.find_unbound() == std::vector{fixture.name()});
        guard.restore();
    });
    lose_bindings();
    CHECK(guard.find_unbound().empty());
    guard.rebind_unconsumed();
    topology_guard another(fixture.broker.settings(), fixture.declared_topology);
    CHECK(another.find_unbound().empty());

    operator_connection(fixture)->delete_queue(fixture.name());
    guard.rebind_unconsumed();
    CHECK(guard.find_missing() == std::vector{fixture.name()});
    guard.restore();
}

TEST_CASE("events that a queue misses before its lost bindings are detected are resent")
{
    auto two = one_queue();
    two.queues.push_back(test_queue("log"));
    fixture fixture(two);
    topology_guard guard(fixture.broker.settings(), fixture.declared_topology);
    fixture.run([&]() -> async::task<void> {
        for (const auto* const binding : queue_binding_ids)
            remove_binding(fixture, binding);
        co_await fixture.publish(make_messages(1, 3));
        CHECK(fixture.count_waiting() == 0);
        CHECK(guard.find_unbound() == std::vector{fixture.name()});
        guard.restore();
        const bool has_happened =
            co_await testkit::eventually_async(20s, [&] { return fixture.count_waiting() == 3; });
        CHECK(has_happened);
    });
}
