// Consumer health checks and queue depth metrics.
#include "fixture.hpp"

#include "coursegate/metrics/metrics.hpp"

#include <algorithm>

using namespace coursegate;
using namespace coursegate::amqp;

TEST_CASE("a deleted queue or exchange fails the health check, and consuming resumes when it is restored")
{
    fixture fixture;
    int handled = 0;
    fixture.set_handler([&](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        ++handled;
        co_return verdict::ack();
    });
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 2));
        const bool works = co_await testkit::eventually_async(
            20s, [&] { return handled == 2 && fixture.consumer->check().ok; });
        CHECK(works);
        delete_topology(fixture.settings, fixture.declared_topology); // the worst that a tidy operator can do
        const bool reported =
            co_await testkit::eventually_async(10s, [&] { return !fixture.consumer->check().ok; });
        CHECK(reported);
        CHECK_THAT(fixture.consumer->check().detail, Catch::Contains("does not exist in RabbitMQ"));

        declare_topology(fixture.settings, fixture.declared_topology);
        const bool again = co_await testkit::eventually_async(
            30s, [&] { return fixture.consumer->check().ok && fixture.publisher->check().ok; });
        CHECK(again);
        handled = 0;
        // A quorum queue that was declared a moment ago may have no leader yet and refuse what comes.
        const auto event = make_messages(3, 1);
        std::vector<events::delivery> outcome{events::delivery::refused};
        const auto until = std::chrono::steady_clock::now() + 30s;
        while (outcome[0] != events::delivery::confirmed && std::chrono::steady_clock::now() < until)
            outcome = co_await fixture.publisher->publish(event);
        CHECK(outcome[0] == events::delivery::confirmed);
        const bool consumed = co_await testkit::eventually_async(20s, [&] { return handled >= 1; });
        CHECK(consumed);
    });
}

TEST_CASE("probes prove that the queue works, and never reach a handler or stay behind")
{
    fixture fixture;
    fixture.settings.probe_interval = 1s;
    int handled = 0;
    fixture.subscriptions.on_any(
        "work", "test.on_any", [&](events::message_context&) -> async::task<verdict> {
            ++handled;
            co_return verdict::ack();
        });
    fixture.run([&]() -> async::task<void> {
        const bool probed = co_await testkit::eventually_async(
            20s, [&] { return fixture.consumer->check().last_work.has_value(); });
        CHECK(probed);
        // Well beyond three intervals without any event: the probes keep it ready.
        const auto first = *fixture.consumer->check().last_work;
        const bool later = co_await testkit::eventually_async(
            20s, [&] { return *fixture.consumer->check().last_work - first > 4s; });
        CHECK(later);
        CHECK(fixture.consumer->check().ok);
    });
    CHECK(handled == 0);
    CHECK(testkit::eventually(30s, [&] { return fixture.count_waiting() == 0; }));
    CHECK(fixture.depth(fixture.dead_queue_name()) == 0);
}

TEST_CASE("a queue whose handlers all hang is not ready, and ready again when they end")
{
    fixture fixture(one_queue(/*prefetch=*/1));
    fixture.settings.probe_interval = 1s;
    int begun = 0;
    bool may_finish = false;
    fixture.set_handler([&](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        ++begun;
        co_await testkit::eventually_async(40s, [&] { return may_finish; });
        co_return verdict::ack();
    });
    fixture.run([&]() -> async::task<void> {
        const bool ready =
            co_await testkit::eventually_async(30s, [&] { return fixture.consumer->check().ok; });
        CHECK(ready);
        co_await fixture.publish(make_messages(1, 1));
        const bool hangs = co_await testkit::eventually_async(30s, [&] { return begun == 1; });
        CHECK(hangs);
        const bool reported =
            co_await testkit::eventually_async(30s, [&] { return !fixture.consumer->check().ok; });
        CHECK(reported);
        CHECK_THAT(fixture.consumer->check().detail,
            Catch::Contains("messages stopped arriving from queue " + fixture.name()));
        may_finish = true;
        const bool again =
            co_await testkit::eventually_async(30s, [&] { return fixture.consumer->check().ok; });
        CHECK(again);
    });
}

TEST_CASE("a connection alone does not make a consumer ready if its queue was already stuck")
{
    fixture fixture(one_queue(/*prefetch=*/1));
    bool begun = false;
    bool may_finish = false;
    fixture.set_handler([&](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        begun = true;
        co_await testkit::eventually_async(40s, [&] { return may_finish; });
        co_return verdict::ack();
    });
    const auto waiting = make_messages(1, 1);
    copy outgoing;
    outgoing.body = waiting[0].body;
    outgoing.message_id = waiting[0].message_id;
    REQUIRE(fixture.inspect().publish(waiting[0].routing_key, outgoing));
    fixture.run([&]() -> async::task<void> {
        const bool hangs = co_await testkit::eventually_async(30s, [&] { return begun; });
        CHECK(hangs);
        CHECK_FALSE(fixture.consumer->check().ok);
        CHECK_THAT(fixture.consumer->check().detail,
            Catch::Contains("no messages received from queue " + fixture.name()));
        may_finish = true;
        const bool ready =
            co_await testkit::eventually_async(30s, [&] { return fixture.consumer->check().ok; });
        CHECK(ready);
    });
}

TEST_CASE("a consumer is ready within a moment of its start")
{
    // Takes the fastest of several starts: a busy machine delays only some of them, while waiting for the next probe
    // would delay all.
    std::chrono::steady_clock::duration took = 1h;
    for (int start = 0; start < 10 && took >= 2s; ++start) {
        fixture fixture;
        fixture.set_handler(
            [](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
                co_return verdict::ack();
            });
        fixture.run([&]() -> async::task<void> {
            const auto began = std::chrono::steady_clock::now();
            const bool ready =
                co_await testkit::eventually_async(30s, [&] { return fixture.consumer->check().ok; });
            CHECK(ready);
            took = std::min(took, std::chrono::steady_clock::now() - began);
        });
    }
    INFO(std::chrono::duration_cast<std::chrono::milliseconds>(took).count() << " ms");
    CHECK(took < 2s); // not a whole probe interval
}

TEST_CASE("ready messages are counted per queue")
{
    fixture fixture(one_queue(/*prefetch=*/1));
    bool may_finish = false;
    fixture.set_handler([&](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        co_await testkit::eventually_async(40s, [&] { return may_finish; });
        co_return verdict::ack();
    });
    for (const auto& message : make_messages(1, 4)) {
        copy outgoing;
        outgoing.body = message.body;
        outgoing.message_id = message.message_id;
        REQUIRE(fixture.inspect().publish(message.routing_key, outgoing));
    }
    auto& ready = metrics::get_gauge("coursegate_queue_ready", "", {{"queue", fixture.name()}});
    fixture.run([&]() -> async::task<void> {
        const bool sampled = co_await testkit::eventually_async(30s, [&] { return ready.value() >= 3; });
        CHECK(sampled);
        may_finish = true;
        const bool done =
            co_await testkit::eventually_async(30s, [&] { return fixture.depth(fixture.name()) == 0; });
        CHECK(done);
    });
}

TEST_CASE("the health check reports a broker outage and its recovery")
{
    fixture fixture;
    testkit::tcp_proxy proxy{fixture.broker.url()};
    fixture.settings = via_proxy(proxy, fixture.settings);
    fixture.settings.confirm_deadline = 5s; // what is published while the broker is gone waits for so long
    fixture.set_handler([](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
        co_return verdict::ack();
    });
    fixture.run([&]() -> async::task<void> {
        proxy.set_refusing(true);
        proxy.reset_connections();
        const auto reports = [](const async::health& health) {
            return health.detail.contains("not connected");
        };
        const bool gone = co_await testkit::eventually_async(
            20s, [&] { return reports(fixture.consumer->check()) && reports(fixture.publisher->check()); });
        CHECK(gone);
        CHECK_FALSE(fixture.consumer->check().ok);
        CHECK_FALSE(fixture.publisher->check().ok);
        const auto outcome = co_await fixture.publisher->publish(make_messages(1, 1));
        CHECK(outcome[0] == events::delivery::unknown);
        proxy.set_refusing(false);
        const bool back = co_await testkit::eventually_async(
            30s, [&] { return fixture.consumer->check().ok && fixture.publisher->check().ok; });
        CHECK(back);
        co_await fixture.publish(make_messages(1, 1));
        const bool handled =
            co_await testkit::eventually_async(20s, [&] { return fixture.depth(fixture.name()) == 0; });
        CHECK(handled);
    });
}
