// End to end: rows in PostgreSQL, the relay, RabbitMQ, a queue.
#include "coursegate/amqp/publisher.hpp"
#include "coursegate/amqp/queue_inspector.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/outbox/relay.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/testkit/broker.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"
#include "coursegate/testkit/tcp_proxy.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <catch2/catch.hpp>

#include <set>

using namespace coursegate;
using namespace std::chrono_literals;

namespace {

amqp::topology one_queue()
{
    amqp::queue queue;
    queue.name = "relay.things";
    queue.bindings = {"thing_done.v1"};
    amqp::topology topology;
    topology.queues.push_back(queue);
    return topology;
}

std::vector<events::envelope> make_events(int count)
{
    std::vector<events::envelope> out;
    for (int i = 0; i < count; ++i) {
        events::envelope envelope;
        envelope.id = base::new_uuid();
        envelope.source = "/test";
        envelope.type = "thing_done";
        envelope.time = base::now();
        envelope.subject = std::to_string(i);
        envelope.data = "{}";
        out.push_back(std::move(envelope));
    }
    return out;
}

constexpr db::statement count_rows{"test.count_rows", "select count(*) as n from outbox"};

struct fixture
{
    int outbox_row_count()
    {
        return daemon_session.transact(
            [](db::transaction& tx) { return db::get<int>(tx.exec(count_rows)[0], "n"); });
    }

    bool wait_until(std::chrono::milliseconds limit, const std::function<bool()>& done)
    {
        return testkit::run(loop, [&] { return testkit::eventually_async(limit, done); }, limit + 10s);
    }

    std::multiset<std::string> arrived(std::size_t limit)
    {
        amqp::inspector queues(broker.settings());
        std::multiset<std::string> out;
        for (const auto& m : queues.drain(broker.prefix() + ".relay.things", limit))
            out.insert(m.message_id);
        return out;
    }

    testkit::database data;
    testkit::broker broker{one_queue()};
    boost::asio::io_context loop;
    db::session daemon_session{data.settings_as(slices::enabled_slices().front().service)};
};

} // namespace

TEST_CASE("every committed event arrives once, with its envelope as properties")
{
    fixture fixture;
    db::pool pool(
        fixture.loop.get_executor(), fixture.data.settings_as(slices::enabled_slices().front().service));
    amqp::publisher publisher(fixture.loop.get_executor(), fixture.broker.settings(), one_queue());
    outbox::relay relay(fixture.loop.get_executor(), pool, publisher);
    const auto all = make_events(1200);
    testkit::run(fixture.loop, [&]() -> async::task<void> {
        co_await pool.start();
        co_await publisher.start();
        co_await relay.start();
        co_await pool.transact([&](db::transaction& tx) { outbox::add_envelopes(tx, all); });
    });
    CHECK(fixture.wait_until(30s, [&] { return fixture.outbox_row_count() == 0; }));
    testkit::run(fixture.loop, [&]() -> async::task<void> {
        co_await relay.stop();
        co_await publisher.stop();
        co_await pool.stop();
    });

    amqp::inspector queues(fixture.broker.settings());
    const auto received = queues.drain(fixture.broker.prefix() + ".relay.things", 2000);
    REQUIRE(received.size() == all.size());
    std::set<std::string> ids;
    for (const auto& m : received)
        ids.insert(m.message_id);
    CHECK(ids.size() == all.size());
    CHECK(received[0].type == "thing_done");
    CHECK(received[0].content_type == "application/cloudevents+json");
    CHECK(received[0].body.contains("\"subject\""));
}

TEST_CASE("a broker connection cut again and again loses no event")
{
    fixture fixture;
    testkit::tcp_proxy proxy(fixture.broker.url());
    auto through = fixture.broker.settings();
    through.addresses = amqp::parse_addresses(base::secret(proxy.url(fixture.broker.url())));
    db::pool pool(
        fixture.loop.get_executor(), fixture.data.settings_as(slices::enabled_slices().front().service));
    amqp::publisher publisher(fixture.loop.get_executor(), through, one_queue());
    outbox::relay_settings settings;
    settings.batch = 50;
    outbox::relay relay(fixture.loop.get_executor(), pool, publisher, settings);
    testkit::run(fixture.loop, [&]() -> async::task<void> {
        co_await pool.start();
        co_await publisher.start();
        co_await relay.start();
    });

    std::set<std::string> wanted;
    for (int round = 0; round < 12; ++round) {
        const auto more = make_events(150);
        for (const auto& e : more)
            wanted.insert(base::to_string(e.id));
        const auto body = [&](db::transaction& tx) { outbox::add_envelopes(tx, more); };
        testkit::run(fixture.loop, [&] { return pool.transact(body); });
        if (round % 3 == 1)
            proxy.cut_after_sent(10'000); // in the middle of a batch
        else if (round % 3 == 2)
            proxy.cut_after_received(50); // messages arrived, confirms did not
        fixture.wait_until(100ms, [&] { return false; });
    }
    CHECK(fixture.wait_until(90s, [&] { return fixture.outbox_row_count() == 0; }));
    testkit::run(fixture.loop, [&]() -> async::task<void> {
        co_await relay.stop();
        co_await publisher.stop();
        co_await pool.stop();
    });

    const auto received = fixture.arrived(20'000);
    std::size_t lost = 0;
    for (const auto& id : wanted)
        lost += received.contains(id) ? 0 : 1;
    CHECK(lost == 0);
    INFO("copies beyond the first: " << received.size() - wanted.size());
    CHECK(received.size() < 3 * wanted.size());
}
