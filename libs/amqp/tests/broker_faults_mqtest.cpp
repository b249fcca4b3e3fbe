// A broker that goes down, hangs, or is cut off.
#include "fixture.hpp"

#include <map>
#include <set>

using namespace coursegate;
using namespace coursegate::amqp;

TEST_CASE("publisher and consumer fail over to the next address when a node goes down")
{
    fixture fixture;
    testkit::tcp_proxy first{fixture.broker.url()};
    testkit::tcp_proxy second{fixture.broker.url()};
    const auto original = fixture.settings;
    fixture.settings = via_proxy(first, original);
    fixture.settings.addresses.push_back(via_proxy(second, original).addresses[0]);
    std::set<std::int64_t> lessons;
    fixture.set_handler(
        [&](const events::lesson_passed& event, events::message_context&) -> async::task<verdict> {
            lessons.insert(event.lesson_id);
            co_return verdict::ack();
        });
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 3));
        const bool before = co_await testkit::eventually_async(30s, [&] { return lessons.size() == 3; });
        CHECK(before);
        CHECK(second.accepted_connections() == 0);
        first.set_refusing(true);
        first.reset_connections();
        const bool moved = co_await testkit::eventually_async(20s, [&] {
            return second.open_connections() == 2 && fixture.consumer->check().ok &&
                   fixture.publisher->check().ok;
        });
        CHECK(moved);
        co_await fixture.publish(make_messages(4, 3));
        const bool after = co_await testkit::eventually_async(20s, [&] { return lessons.size() == 6; });
        CHECK(after);
    });
}

TEST_CASE(
    "a consumer with many queues starts on a distant broker that responds to each request in time", "[slow]")
{
    topology many;
    for (int i = 0; i < 6; ++i)
        many.queues.push_back(test_queue("work-" + std::to_string(i)));
    fixture fixture{many};
    for (const auto& queue : many.queues)
        fixture.set_handler(
            [](const events::lesson_passed&, events::message_context&) -> async::task<verdict> {
                co_return verdict::ack();
            },
            queue.name);
    testkit::tcp_proxy proxy{fixture.broker.url()};
    proxy.set_delay(100ms);
    fixture.settings = via_proxy(proxy, fixture.settings);
    fixture.settings.connect_timeout = settings{}.connect_timeout; // the fixture's is much longer
    const auto began = std::chrono::steady_clock::now();
    fixture.run([]() -> async::task<void> { co_return; }, 180s);
    // A quicker start would prove nothing.
    CHECK(std::chrono::steady_clock::now() - began > 2 * fixture.settings.connect_timeout);
}

TEST_CASE("repeated disconnects lose no event and dead-letter none")
{
    fixture fixture;
    testkit::tcp_proxy proxy{fixture.broker.url()};
    fixture.settings = via_proxy(proxy, fixture.settings);
    std::map<std::int64_t, int> times;
    fixture.set_handler(
        [&](const events::lesson_passed& event, events::message_context&) -> async::task<verdict> {
            ++times[event.lesson_id];
            if (event.lesson_id % 50 == 0 && times[event.lesson_id] == 1)
                co_return verdict::retry(1s, "once more"); // some of them through a copy
            co_return verdict::ack();
        });
    constexpr std::int64_t count = 1'000;
    fixture.run(
        [&]() -> async::task<void> {
            // What a relay does: publish again, under the same id, whatever was not confirmed.
            auto all = make_messages(1, count);
            int cuts = 0;
            std::size_t refused = 0;
            while (!all.empty()) {
                auto batch = all;
                batch.resize(std::min<std::size_t>(batch.size(), 100));
                if (cuts < 8 && batch.size() == 100) {
                    ++cuts;
                    if (cuts % 2 == 0)
                        proxy.cut_after_sent(5'000); // in the middle of a message
                    else
                        proxy.cut_after_received(100); // with confirms in flight
                }
                const auto outcomes = co_await fixture.publisher->publish(batch);
                std::vector<events::outgoing> left;
                for (std::size_t n = 0; n < all.size(); ++n)
                    if (n >= outcomes.size() || outcomes[n] != events::delivery::confirmed)
                        left.push_back(all[n]);
                for (const auto outcome : outcomes)
                    refused += outcome == events::delivery::refused ? 1 : 0;
                all = std::move(left);
            }
            CHECK(cuts == 8);
            CHECK(refused == 0);
            const bool handled = co_await testkit::eventually_async(
                60s, [&] { return times.size() == count && times[1'000] >= 2; });
            CHECK(handled);
            const bool settled = co_await testkit::eventually_async(60s, [&] {
                return fixture.depth(fixture.name()) == 0 && fixture.depth(fixture.name() + ".retry.1s") == 0;
            });
            CHECK(settled);
        },
        180s);
    std::int64_t doubled = 0;
    for (const auto& [lesson, n] : times)
        doubled += n > 1 ? 1 : 0;
    INFO("handled more than once (what the inbox is for): " << doubled);
    CHECK(times.size() == count);
    CHECK(fixture.depth(fixture.dead_queue_name()) == 0);
    CHECK(fixture.count_waiting() == 0);
}

TEST_CASE("a message held by a slow handler over a cut connection is not acked twice and not lost")
{
    fixture fixture;
    testkit::tcp_proxy proxy{fixture.broker.url()};
    fixture.settings = via_proxy(proxy, fixture.settings);
    int begun = 0;
    bool may_finish = false;
    bool redelivered = false;
    fixture.set_handler(
        [&](const events::lesson_passed&, events::message_context& context) -> async::task<verdict> {
            ++begun;
            redelivered = redelivered || context.redelivered;
            co_await testkit::eventually_async(30s, [&] { return may_finish; });
            co_return verdict::ack();
        });
    fixture.run([&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 1));
        const bool running = co_await testkit::eventually_async(20s, [&] { return begun == 1; });
        CHECK(running);
        proxy.reset_connections();
        const bool again = co_await testkit::eventually_async(20s, [&] { return begun == 2; });
        CHECK(again);
        CHECK(redelivered);
        may_finish = true;
        const bool settled = co_await testkit::eventually_async(
            20s, [&] { return fixture.consumer->check().ok && fixture.depth(fixture.name()) == 0; });
        CHECK(settled);
    });
    CHECK(fixture.count_waiting() == 0);
    CHECK(begun == 2);
}

TEST_CASE("with an unresponsive broker, confirms time out as unknown, and work resumes when it recovers")
{
    fixture fixture;
    testkit::tcp_proxy proxy{fixture.broker.url()};
    fixture.settings = via_proxy(proxy, fixture.settings);
    fixture.settings.connect_timeout = 3s; // a connection that is opened during the pause waits this long
    fixture.settings.confirm_deadline = 5s;
    fixture.settings.heartbeat = 60s; // also detects an unavailable broker
    const auto body = [&]() -> async::task<void> {
        co_await fixture.publish(make_messages(1, 1));
        proxy.pause();
        const auto began = std::chrono::steady_clock::now();
        auto lost = make_messages(2, 2);
        const auto outcomes = co_await fixture.publisher->publish(lost);
        const auto took = std::chrono::steady_clock::now() - began;
        CHECK(outcomes == std::vector<events::delivery>(2, events::delivery::unknown));
        CHECK(took >= 4900ms);
        CHECK(took < 50s);
        const bool noticed =
            co_await testkit::eventually_async(30s, [&] { return !fixture.publisher->check().ok; });
        CHECK(noticed);
        proxy.resume();
        const bool back =
            co_await testkit::eventually_async(30s, [&] { return fixture.publisher->check().ok; });
        CHECK(back);
        co_await fixture.publish(lost);
    };
    fixture.run(body, 180s);
    // Published twice under the same ids: whether the first two arrived is not known, that is what the inbox
    // is for.
    CHECK(testkit::eventually(30s, [&] { return fixture.depth(fixture.name()) >= 3; }));
}
