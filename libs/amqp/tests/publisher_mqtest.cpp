#include "fixture.hpp"

#include "coursegate/async/task_group.hpp"
#include "coursegate/testkit/run.hpp"
#include "coursegate/testkit/tcp_proxy.hpp"

using namespace coursegate;
using namespace coursegate::amqp;

namespace {

using outcomes = std::vector<events::delivery>;

} // namespace

TEST_CASE("a published event is confirmed and arrives whole, with its properties")
{
    fixture fixture;
    const auto cause = events::cause{"chain-1", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"};
    const auto envelope = events::wrap("stepik-sync", lesson_passed_event(7), cause);
    fixture.run([&]() -> async::task<void> {
        std::vector<events::outgoing> one{message_of(envelope)};
        co_await fixture.publish(one);
        CHECK(fixture.publisher->check().ok);
        CHECK(fixture.publisher->check().last_work.has_value());
    });
    const auto arrived = fixture.inspect().drain(fixture.name(), 10);
    REQUIRE(arrived.size() == 1);
    CHECK(arrived[0].message_id == base::to_string(envelope.id));
    CHECK(arrived[0].type == "lesson_passed");
    CHECK(arrived[0].content_type == "application/cloudevents+json");
    CHECK(arrived[0].correlation_id == "chain-1");
    CHECK(arrived[0].headers.at("traceparent") == cause.traceparent);
    CHECK(arrived[0].body == envelope.serialize());
}

TEST_CASE("many messages in one call, more than one window: each has its outcome and is in the queue once")
{
    fixture fixture;
    constexpr int count = 2'500;
    fixture.run([&]() -> async::task<void> { co_await fixture.publish(make_messages(1, count)); });
    CHECK(testkit::eventually(30s, [&] { return fixture.depth(fixture.name()) == count; }));
}

TEST_CASE("an event without subscribers counts as sent and is kept in the unrouted queue")
{
    fixture fixture;
    fixture.run([&]() -> async::task<void> {
        auto one = make_messages(1, 1);
        one[0].routing_key = "lesson_passed.v9";
        co_await fixture.publish(one);
    });
    CHECK(fixture.depth(fixture.name()) == 0);
    CHECK(fixture.inspect().drain(fixture.broker.prefix() + ".unrouted", 10).size() == 1);
}

TEST_CASE("a copy for a queue that is not there is rejected; the messages around it are confirmed")
{
    fixture fixture;
    fixture.run([&]() -> async::task<void> {
        copy lost;
        lost.queue = fixture.name("work.nowhere");
        lost.body = "{}";
        lost.message_id = "same-id";
        copy good = lost;
        good.queue = fixture.name();
        const auto before = co_await fixture.publisher->publish_copy(good);
        const auto between = co_await fixture.publisher->publish_copy(lost);
        const auto after = co_await fixture.publisher->publish_copy(good);
        CHECK(before == events::delivery::confirmed);
        CHECK(between == events::delivery::refused);
        CHECK(after == events::delivery::confirmed);
    });
    CHECK(fixture.inspect().drain(fixture.name(), 10).size() == 2);
}

TEST_CASE("a large body arrives whole")
{
    fixture fixture;
    fixture.run([&]() -> async::task<void> {
        copy big;
        big.queue = fixture.name();
        big.body = std::string(3'000'000, 'x');
        big.message_id = "big";
        const auto outcome = co_await fixture.publisher->publish_copy(big);
        CHECK(outcome == events::delivery::confirmed);
    });
    const auto arrived = fixture.inspect().drain(fixture.name(), 10);
    REQUIRE(arrived.size() == 1);
    CHECK(arrived[0].body == std::string(3'000'000, 'x'));
}

TEST_CASE("stop waits for confirms in flight, and a later publish has an unknown outcome")
{
    fixture fixture;
    fixture.run([&]() -> async::task<void> {
        // Published in the background while stop() runs.
        auto done = std::make_shared<outcomes>();
        async::task_group tasks{fixture.loop.get_executor()};
        tasks.spawn("publish", [&fixture, done]() -> async::task<void> {
            auto all = make_messages(1, 900);
            *done = co_await fixture.publisher->publish(std::move(all));
        });
        co_await testkit::yield();
        co_await fixture.publisher->stop();
        co_await tasks.close(/*cancel=*/false);
        CHECK(*done == outcomes(900, events::delivery::confirmed));

        auto late = make_messages(1, 2);
        const auto refused = co_await fixture.publisher->publish(std::move(late));
        CHECK(refused == outcomes(2, events::delivery::unknown));
        CHECK_FALSE(fixture.publisher->check().ok);
    });
    CHECK(testkit::eventually(30s, [&] { return fixture.depth(fixture.name()) == 900; }));
}

TEST_CASE("an empty batch has no outcomes")
{
    fixture fixture;
    fixture.run([&]() -> async::task<void> {
        std::vector<events::outgoing> none;
        const auto outcome = co_await fixture.publisher->publish(none);
        CHECK(outcome.empty());
    });
}

TEST_CASE("an address that refuses is skipped for the next one")
{
    fixture fixture;
    auto closed = fixture.settings.addresses[0];
    closed.port = 1; // nobody listens on tcpmux
    fixture.settings.addresses.insert(fixture.settings.addresses.begin(), closed);
    fixture.run([&]() -> async::task<void> { co_await fixture.publish(make_messages(1, 3)); });
    CHECK(testkit::eventually(30s, [&] { return fixture.depth(fixture.name()) == 3; }));
}

TEST_CASE("two unresponsive addresses do not prevent trying the third")
{
    fixture fixture;
    testkit::tcp_proxy silent{fixture.broker.url()};
    silent.pause();
    auto deaf = fixture.settings.addresses[0];
    deaf.host = "127.0.0.1";
    deaf.port = silent.port();
    fixture.settings.addresses.insert(fixture.settings.addresses.begin(), 2, deaf);
    fixture.settings.connect_timeout = 1s;
    fixture.run([&]() -> async::task<void> { co_await fixture.publish(make_messages(1, 1)); });
    CHECK(testkit::eventually(30s, [&] { return fixture.depth(fixture.name()) == 1; }));
}

TEST_CASE("at the start, a missing broker is an outage, and a wrong password a wrong setting")
{
    fixture fixture;
    boost::asio::io_context loop;
    fixture.settings.connect_timeout = 3s; // start() waits twice as long
    auto deaf = fixture.settings;
    deaf.addresses[0].port = 1; // nobody listens on tcpmux
    auto locked = fixture.settings;
    locked.addresses[0].password = base::secret("hush-hush");
    publisher no_broker{loop.get_executor(), deaf, fixture.declared_topology};
    publisher wrong_password{loop.get_executor(), locked, fixture.declared_topology};

    // Both at once: each waits for its first connection as long as it may.
    std::string outage_error, login_error;
    const auto start = [](publisher& target, std::string& error_text) -> async::task<void> {
        try {
            co_await target.start();
        }
        catch (const base::dependency_down& e) {
            error_text = std::string("outage: ") + e.what();
        }
        catch (const base::bad_configuration& e) {
            error_text = e.what();
        }
    };
    auto body = [&]() -> async::task<void> {
        async::task_group both{loop.get_executor()};
        both.spawn("deaf", [&] { return start(no_broker, outage_error); });
        both.spawn("locked", [&] { return start(wrong_password, login_error); });
        co_await both.close(/*cancel=*/false);
    };
    testkit::run(loop, body, 20s);
    CHECK_THAT(outage_error, Catch::StartsWith("outage: ") && Catch::Contains("127.0.0.1:1 is unreachable"));
    CHECK_THAT(login_error, Catch::StartsWith("AMQP_URL: ") && Catch::Contains("ACCESS_REFUSED"));
    CHECK_THAT(
        wrong_password.check().detail, Catch::Contains("ACCESS_REFUSED") && !Catch::Contains("hush-hush"));
    CHECK_FALSE(wrong_password.check().ok);
}

TEST_CASE("a queue that exists with other arguments is rejected by name")
{
    fixture fixture;
    auto other = fixture.declared_topology;
    other.queues[0].name = "work.retry.1s"; // declared by the fixture as a retry queue
    CHECK_THROWS_WITH(declare_topology(fixture.settings, other), Catch::Contains("work.retry.1s"));
    delete_topology(fixture.settings, other);
}
