#include "../src/topology_declaration.hpp"
#include "../src/topology_names.hpp"
#include "fixture.hpp"

#include "coursegate/amqp/topology_guard.hpp"

using namespace coursegate;
using namespace coursegate::amqp;

namespace {

// What an operator does to the broker manually.
std::unique_ptr<connection> operator_connection(const fixture& f)
{
    return connect_to_any(f.broker.settings(), "by hand");
}

void remove_binding(const fixture& f, const std::string& binding)
{
    operator_connection(f)->unbind(f.name(), listeners_exchange(f.broker.prefix()), "",
        binding_headers(f.wanted.queues.front(), binding));
}

} // namespace

TEST_CASE("deleted queues and exchanges are reported and restored")
{
    fixture f;
    topology_guard care(f.broker.settings(), f.wanted);
    CHECK(care.find_missing().empty());
    const auto listeners = listeners_exchange(f.broker.prefix());
    operator_connection(f)->delete_exchange(listeners);
    operator_connection(f)->delete_queue(f.dead_queue_name());
    CHECK(care.find_missing() == std::vector<std::string>{listeners, f.dead_queue_name()});
    CHECK(care.find_missing(topology_guard::scope::event_path) == std::vector<std::string>{listeners});
    care.restore();
    CHECK(care.find_missing().empty());
}

TEST_CASE("an unrouted event is republished once, and one without subscribers stays")
{
    fixture f;
    topology_guard care(f.broker.settings(), f.wanted);
    f.run([&]() -> async::task<void> {
        operator_connection(f)->delete_exchange(listeners_exchange(f.broker.prefix()));
        co_await f.publish(make_messages(1, 3));
        auto strange = make_messages(4, 1);
        strange[0].routing_key = "lesson_passed.v9";
        co_await f.publish(strange);
    });
    const auto unrouted = f.broker.prefix() + ".unrouted";
    CHECK(testkit::eventually(30s, [&] { return f.depth(unrouted) == 4; }));
    care.restore();
    CHECK(care.find_missing().empty());
    CHECK(care.republish_unrouted() == 3);
    CHECK(f.count_waiting() == 3);
    CHECK(testkit::eventually(10s, [&] { return f.depth(unrouted) == 1; }));
    CHECK(care.republish_unrouted() == 0);
}

TEST_CASE("events are held while a queue is restored")
{
    fixture f;
    topology_guard care(f.broker.settings(), f.wanted);
    operator_connection(f)->delete_queue(f.name());
    care.divert_events();
    f.run([&]() -> async::task<void> { co_await f.publish(make_messages(1, 2)); });
    care.restore();
    CHECK(care.republish_unrouted() >= 2); // the publisher was told to send again what it had sent by then
    CHECK(f.count_waiting() == 2);
}

TEST_CASE("a removed binding fails the consumer's health check, loses no event, and is restored")
{
    fixture f;
    std::vector<std::int64_t> handled;
    f.set_handler(
        [&](const events::lesson_passed& e, events::message_context&) -> async::task<events::verdict> {
            handled.push_back(e.lesson_id);
            co_return events::verdict::ack();
        });
    topology_guard care(f.broker.settings(), f.wanted);
    f.run([&]() -> async::task<void> {
        for (const auto* const binding : queue_binding_ids) {
            INFO("binding " << binding);
            const bool ready = co_await testkit::eventually_async(20s, [&] { return f.in->check().ok; });
            CHECK(ready);
            CHECK(care.find_unbound().empty());
            remove_binding(f, binding);
            co_await f.publish(make_messages(std::ssize(handled) + 1, 2));
            const bool reported = co_await testkit::eventually_async(20s, [&] { return !f.in->check().ok; });
            CHECK(reported);
            CHECK_THAT(f.in->check().detail, Catch::Contains(f.name() + " is missing a binding"));
            CHECK(testkit::eventually(10s, [&] { return care.find_unbound() == std::vector{f.name()}; }));
            care.restore();
        }
        const bool again = co_await testkit::eventually_async(20s, [&] { return f.in->check().ok; });
        CHECK(again);
    });
    CHECK(handled == std::vector<std::int64_t>{1, 2, 3, 4});
}

TEST_CASE("the probes of one check share a connection")
{
    auto wanted = one_queue();
    wanted.queues.push_back(test_queue("second"));
    fixture f(wanted);
    testkit::tcp_proxy proxy{f.broker.url()};
    topology_guard care(via_proxy(proxy, f.broker.settings()), f.wanted);
    const auto before = proxy.accepted_connections();
    CHECK(care.find_unbound().empty());
    CHECK(proxy.accepted_connections() - before == 1);
}

TEST_CASE("events are held back for a queue that has lost both bindings")
{
    auto two = one_queue();
    two.queues.push_back(test_queue("log"));
    fixture f(two);
    topology_guard care(f.broker.settings(), f.wanted);
    for (const auto* const binding : queue_binding_ids)
        remove_binding(f, binding);
    CHECK(care.find_unbound() == std::vector{f.name()});
    f.run([&]() -> async::task<void> { co_await f.publish(make_messages(1, 2)); });
    CHECK(f.count_waiting() == 0);
    care.restore();
    CHECK(care.republish_unrouted() >= 2); // the publisher was told to send again what it had sent by then
    CHECK(f.count_waiting() == 2);
    CHECK(f.count_waiting("log") == 2);
}

TEST_CASE("a queue with a backlog that loses both bindings is noticed while somebody reads it")
{
    fixture f(one_queue(1));
    bool open = false;
    f.set_handler(
        [&](const events::lesson_passed&, events::message_context&) -> async::task<events::verdict> {
            co_await testkit::eventually_async(40s, [&] { return open; });
            co_return events::verdict::ack();
        });
    topology_guard care(f.broker.settings(), f.wanted);
    f.run([&]() -> async::task<void> {
        co_await f.publish(make_messages(1, 3));
        for (const auto* const binding : queue_binding_ids)
            remove_binding(f, binding);
        CHECK(f.depth(f.name()) > 0);
        CHECK(care.find_unbound() == std::vector{f.name()});
        open = true;
    });
}

TEST_CASE("a queue with a backlog and no reader is probed once, and is bound again without probes")
{
    fixture f;
    topology_guard care(f.broker.settings(), f.wanted);
    const auto lose_bindings = [&] {
        for (const auto* const binding : queue_binding_ids)
            remove_binding(f, binding);
    };
    f.run([&]() -> async::task<void> {
        co_await f.publish(make_messages(1, 1));
        CHECK(testkit::eventually(10s, [&] { return f.depth(f.name()) == 1; }));
        lose_bindings();
        CHECK(care.find_unbound() == std::vector{f.name()});
        care.restore();
    });
    lose_bindings();
    CHECK(care.find_unbound().empty());
    care.rebind_unconsumed();
    topology_guard another(f.broker.settings(), f.wanted);
    CHECK(another.find_unbound().empty());

    operator_connection(f)->delete_queue(f.name());
    care.rebind_unconsumed();
    CHECK(care.find_missing() == std::vector{f.name()});
    care.restore();
}

TEST_CASE("events that a queue misses before its lost bindings are detected are resent")
{
    auto two = one_queue();
    two.queues.push_back(test_queue("log"));
    fixture f(two);
    topology_guard care(f.broker.settings(), f.wanted);
    f.run([&]() -> async::task<void> {
        for (const auto* const binding : queue_binding_ids)
            remove_binding(f, binding);
        co_await f.publish(make_messages(1, 3));
        CHECK(f.count_waiting() == 0);
        CHECK(care.find_unbound() == std::vector{f.name()});
        care.restore();
        const bool came = co_await testkit::eventually_async(20s, [&] { return f.count_waiting() == 3; });
        CHECK(came);
    });
}
