// The relay against real PostgreSQL, with a fake publisher whose outcomes the test decides: confirms that come,
// confirms that get lost, refusals. Its work with RabbitMQ is in relay_mqtest.cpp.
#include "coursegate/outbox/relay.hpp"

#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"
#include "coursegate/testkit/tcp_proxy.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <catch2/catch.hpp>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <map>
#include <random>

using namespace coursegate;
using namespace std::chrono_literals;

namespace {

class scripted_publisher final : public events::publisher
{
public:
    using decision = std::function<events::delivery(const events::outgoing&, int attempt)>;

    async::task<std::vector<events::delivery>> publish(std::vector<events::outgoing> messages) override
    {
        ++batches;
        ++in_flight;
        max_in_flight = std::max(max_in_flight, in_flight);
        std::vector<events::delivery> out;
        for (const auto& message : messages) {
            const int attempt = ++attempts[message.message_id];
            out.push_back(decide ? decide(message, attempt) : events::delivery::confirmed);
            if (out.back() == events::delivery::confirmed)
                arrived.push_back(message);
        }
        if (latency.count() > 0)
            co_await testkit::eventually_async(latency, [] { return false; });
        co_await testkit::eventually_async(1min, [this] { return !held; });
        --in_flight;
        co_return out;
    }

    decision decide;
    std::chrono::milliseconds latency{0};
    bool held = false;
    int batches = 0, in_flight = 0, max_in_flight = 0;
    std::map<std::string, int> attempts; // by message_id
    std::vector<events::outgoing> arrived;
};

constexpr db::statement count_rows{"test.count_rows", "select count(*) as n from outbox"};

struct relay_fixture
{
    explicit relay_fixture(int connections = 4)
    {
        options = data.settings_as(slices::enabled_slices().front().service);
        options.connections = connections;
    }

    template <class F>
    auto run(F body, std::chrono::milliseconds limit = 60s)
    {
        return testkit::run(loop, body, limit);
    }

    bool wait_until(std::chrono::milliseconds limit, const std::function<bool()>& done)
    {
        return run([&] { return testkit::eventually_async(limit, done); }, limit + 10s);
    }

    // Written by another process: nobody here is woken.
    std::vector<std::string> insert_events(int count, db::session& by)
    {
        std::vector<events::envelope> all;
        std::vector<std::string> ids;
        for (int i = 0; i < count; ++i) {
            events::envelope envelope;
            envelope.id = base::new_uuid();
            envelope.source = "/test";
            envelope.type = "thing_done";
            envelope.time = base::now();
            envelope.subject = std::to_string(i);
            envelope.data = "{}";
            ids.push_back(base::to_string(envelope.id));
            all.push_back(std::move(envelope));
        }
        by.transact([&](db::transaction& tx) { outbox::add_envelopes(tx, all); });
        return ids;
    }
    std::vector<std::string> insert_events(int count) { return insert_events(count, daemon_session); }

    // Through the pool: wakes its relay.
    std::string insert_through_pool(db::pool& pool)
    {
        events::envelope envelope;
        envelope.id = base::new_uuid();
        envelope.source = "/test";
        envelope.type = "thing_done";
        envelope.time = base::now();
        envelope.data = "{}";
        const auto body = [&](db::transaction& tx) { outbox::add_envelope(tx, envelope); };
        run([&] { return pool.transact(body); });
        return base::to_string(envelope.id);
    }

    // "-" stands for rows that nobody has claimed.
    std::vector<std::string> claimers()
    {
        constexpr db::statement names{
            "test.names", "select distinct coalesce(claimed_by, '-') as name from outbox order by 1"};
        return daemon_session.transact([&](db::transaction& tx) {
            std::vector<std::string> out;
            for (const auto& row : tx.exec(names))
                out.push_back(db::get<std::string>(row, "name"));
            return out;
        });
    }

    int claimed_rows()
    {
        constexpr db::statement count{
            "test.count", "select count(*) as n from outbox where claimed_by is not null"};
        return daemon_session.transact(
            [&](db::transaction& tx) { return db::get<int>(tx.exec(count)[0], "n"); });
    }

    int outbox_row_count()
    {
        return daemon_session.transact(
            [](db::transaction& tx) { return db::get<int>(tx.exec(count_rows)[0], "n"); });
    }

    testkit::database data;
    db::settings options;
    boost::asio::io_context loop;
    db::session daemon_session{data.settings_as(slices::enabled_slices().front().service)};
};

} // namespace

TEST_CASE("a commit of the process wakes the relay without any poll")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    outbox::relay_settings settings;
    settings.poll = 1h;
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    for (int i = 1; i <= 20; ++i) {
        const auto id = fixture.insert_through_pool(pool);
        REQUIRE(fixture.wait_until(20s, [&] { return out.attempts.contains(id); }));
    }
    CHECK(fixture.wait_until(20s, [&] { return fixture.outbox_row_count() == 0; }));
    CHECK(relay.check().ok);
    fixture.run([&] { return relay.stop(); });
    fixture.run([&] { return pool.stop(); });
    CHECK(out.arrived.size() == 20);
}

TEST_CASE("the process's own events are passed in memory, published without a claim, and deleted")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    outbox::relay_settings settings;
    settings.poll = 1h;
    settings.claimed_by = "me";
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    const auto before = fixture.insert_through_pool(pool); // no relay runs yet, so the row stays unclaimed
    CHECK(fixture.claimers() == std::vector<std::string>{"-"});
    fixture.run([&] { return relay.start(); });
    REQUIRE(fixture.wait_until(20s, [&] { return fixture.outbox_row_count() == 0; }));

    out.held = true;
    const auto id = fixture.insert_through_pool(pool);
    REQUIRE(fixture.wait_until(20s, [&] { return out.attempts.contains(id); }));
    CHECK(fixture.claimers() == std::vector<std::string>{"me/handed"});
    out.held = false;
    CHECK(fixture.wait_until(20s, [&] { return fixture.outbox_row_count() == 0; }));

    // What is rolled back is not sent.
    events::envelope envelope;
    envelope.id = base::new_uuid();
    envelope.source = "/test";
    envelope.type = "thing_done";
    const auto fails = [&](db::transaction& tx) {
        outbox::add_envelope(tx, envelope);
        throw std::runtime_error("no");
    };
    CHECK_THROWS(fixture.run([&] { return pool.transact(fails); }));
    const auto last = fixture.insert_through_pool(pool);
    CHECK(fixture.wait_until(
        20s, [&] { return out.attempts.contains(last) && fixture.outbox_row_count() == 0; }));
    CHECK(out.attempts.size() == 3);
    CHECK(out.attempts[before] == 1);
    fixture.run([&] { return relay.stop(); });
    fixture.insert_through_pool(pool); // the relay has stopped, so the row stays unclaimed
    CHECK(fixture.claimers() == std::vector<std::string>{"-"});
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("in-memory rows that the broker rejects are released and resent from the table")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    bool is_broker_down = true;
    out.decide = [&](const events::outgoing&, int) {
        return is_broker_down ? events::delivery::unknown : events::delivery::confirmed;
    };
    outbox::relay_settings settings;
    settings.poll = 50ms;
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    std::vector<std::string> ids;
    for (int i = 0; i < 20; ++i)
        ids.push_back(fixture.insert_through_pool(pool));
    REQUIRE(fixture.wait_until(20s, [&] {
        return fixture.claimed_rows() <= settings.workers;
    })); // each worker probes the broker with one row
    CHECK(fixture.outbox_row_count() == 20);
    is_broker_down = false;
    CHECK(fixture.wait_until(10s, [&] { return fixture.outbox_row_count() == 0; }));
    CHECK(out.arrived.size() == 20);
    const auto id = fixture.insert_through_pool(pool);
    CHECK(fixture.wait_until(20s, [&] { return fixture.outbox_row_count() == 0; }));
    CHECK(out.attempts[id] == 1);
    fixture.run([&] { return relay.stop(); });
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("a stream of in-memory rows does not keep the table's rows waiting")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    out.latency = 20ms;
    outbox::relay_settings settings;
    settings.workers = 1;
    settings.poll = 50ms;
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    bool writing = true;
    int written = 0;
    const auto stream = [&]() -> async::task<void> {
        while (writing) {
            events::envelope envelope;
            envelope.id = base::new_uuid();
            envelope.source = "/test";
            envelope.type = "thing_done";
            co_await pool.transact([&](db::transaction& tx) { outbox::add_envelope(tx, envelope); });
            ++written;
        }
    };
    boost::asio::co_spawn(fixture.loop, stream(), boost::asio::detached);
    const auto elsewhere = fixture.insert_events(50);
    CHECK(fixture.wait_until(20s, [&] { return out.attempts.contains(elsewhere.back()); }));
    writing = false;
    CHECK(fixture.wait_until(10s, [&] { return fixture.outbox_row_count() == 0; }));
    CHECK(out.arrived.size() == static_cast<std::size_t>(written) + 50);
    fixture.run([&] { return relay.stop(); });
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("what a killed process of this host had claimed is sent as soon as a relay starts")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    char host[256] = "";
    REQUIRE(::gethostname(host, sizeof host - 1) == 0);
    const auto claimed_by = [&](const std::string& name) {
        const auto ids = fixture.insert_events(1);
        constexpr db::statement claim{"test.claim", "update outbox set claimed_by = $2, claimed_until = "
                                                    "now() + interval '1 hour' where message_id = $1"};
        fixture.daemon_session.transact(
            [&](db::transaction& tx) { tx.exec(claim, *base::parse_uuid(ids[0]), name); });
        return ids[0];
    };
    // No process has a pid beyond the kernel's limit; ours belonged to another process before.
    const auto gone = claimed_by(fmt::format("{}:4194999:0badc0de:1/0", host));
    const auto predecessor = claimed_by(fmt::format("{}:{}:0badc0de:1/handed", host, ::getpid()));
    const auto alive = claimed_by(fmt::format("{}:1:0badc0de:1/0", host)); // pid 1 is always there
    const auto elsewhere = claimed_by("another-host:4194999:0badc0de:1/0");
    const auto unknown = claimed_by("somebody");
    outbox::relay_settings settings;
    settings.claimed_by = fmt::format("{}:{}:a1fe", host, ::getpid());
    const auto other_workers = claimed_by(settings.claimed_by + "/1"); // which is sending it now
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    CHECK(fixture.wait_until(20s, [&] { return fixture.outbox_row_count() == 4; }));
    CHECK(out.attempts.contains(gone));
    CHECK(out.attempts.contains(predecessor));
    CHECK(out.attempts.size() == 2);
    fixture.run([&] { return relay.stop(); });
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("rows written elsewhere are found by the poll, sent in their order, and deleted")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    outbox::relay_settings settings;
    settings.poll = 50ms;
    settings.batch = 100;
    settings.workers = 1;
    const auto earlier = fixture.insert_events(30); // before anybody ran
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    auto ids = fixture.insert_events(1000);
    REQUIRE(fixture.wait_until(20s, [&] { return out.arrived.size() == 1030; }));
    CHECK(fixture.wait_until(20s, [&] { return fixture.outbox_row_count() == 0; }));
    ids.insert(ids.begin(), earlier.begin(), earlier.end());
    for (std::size_t i = 0; i < ids.size(); ++i)
        REQUIRE(out.arrived[i].message_id == ids[i]);
    fixture.run([&] { return relay.stop(); });
    fixture.run([&] { return relay.stop(); });
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("workers overlap under load")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    out.held = true; // until all workers are there, however slow they are
    outbox::relay_settings settings;
    settings.batch = 50;
    settings.workers = 3;
    fixture.insert_events(2000);
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    CHECK(fixture.wait_until(30s, [&] { return out.in_flight == 3; }));
    out.held = false;
    CHECK(fixture.wait_until(30s, [&] { return out.arrived.size() == 2000 && out.in_flight == 0; }));
    CHECK(out.max_in_flight == 3);
    CHECK(out.batches < 60); // full ones, not one per row
    fixture.run([&] { return relay.stop(); });
    CHECK(fixture.outbox_row_count() == 0);
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("what the broker does not confirm is sent again under the same id")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    out.decide = [](const events::outgoing&, int attempt) {
        return attempt == 1   ? events::delivery::unknown
               : attempt == 2 ? events::delivery::refused
                              : events::delivery::confirmed;
    };
    outbox::relay_settings settings;
    settings.refused_pause = 300ms;
    settings.poll = 100ms;
    const auto ids = fixture.insert_events(10);
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    REQUIRE(fixture.wait_until(30s, [&] { return out.arrived.size() == 10; }));
    CHECK(fixture.wait_until(20s, [&] { return fixture.outbox_row_count() == 0; }));
    for (const auto& id : ids)
        CHECK(out.attempts[id] == 3);
    fixture.run([&] { return relay.stop(); });
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("during a broker outage the relay probes with one row, then resumes at full speed")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    bool is_broker_down = true;
    int published_count = 0;
    out.decide = [&](const events::outgoing&, int) {
        ++published_count;
        return is_broker_down ? events::delivery::unknown : events::delivery::confirmed;
    };
    outbox::relay_settings settings;
    settings.batch = 100;
    fixture.insert_events(1000);
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    fixture.wait_until(3s, [] { return false; });
    // One full batch per worker, then single rows with growing pauses.
    CHECK(published_count <= 2 * settings.batch + 40);
    CHECK(fixture.outbox_row_count() == 1000);
    is_broker_down = false;
    CHECK(fixture.wait_until(20s, [&] { return out.arrived.size() == 1000; }));
    fixture.run([&] { return relay.stop(); });
    CHECK(fixture.outbox_row_count() == 0);
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("the claim of a relay that died runs out and another one sends")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    fixture.insert_events(5);
    fixture.daemon_session.transact([](db::transaction& tx) {
        tx.exec_script("update outbox set claimed_by = 'dead', claimed_until = now() + interval '1 hour'");
    });
    outbox::relay_settings settings;
    settings.poll = 50ms;
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    CHECK_FALSE(fixture.wait_until(200ms, [&] { return !out.arrived.empty(); }));
    fixture.daemon_session.transact(
        [](db::transaction& tx) { tx.exec_script("update outbox set claimed_until = now()"); });
    CHECK(fixture.wait_until(10s, [&] { return out.arrived.size() == 5; }));
    fixture.run([&] { return relay.stop(); });
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("stopping waits for the batch in flight and records its outcome")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    out.held = true;
    fixture.insert_events(5);
    outbox::relay relay(fixture.loop.get_executor(), pool, out);
    fixture.run([&] { return relay.start(); });
    REQUIRE(fixture.wait_until(20s, [&] { return out.in_flight == 1; }));
    fixture.run([&]() -> async::task<void> {
        const auto release = [&]() -> async::task<void> {
            co_await testkit::yield(); // stop() has begun
            out.held = false;
        };
        boost::asio::co_spawn(fixture.loop, release(), boost::asio::detached);
        co_await relay.stop();
    });
    CHECK(out.arrived.size() == 5);
    CHECK(fixture.outbox_row_count() == 0);
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("an event that can't be sent for a minute shows in the health")
{
    relay_fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    scripted_publisher out;
    out.decide = [](const events::outgoing&, int) { return events::delivery::unknown; };
    fixture.insert_events(1);
    fixture.daemon_session.transact([](db::transaction& tx) {
        tx.exec_script("update outbox set created_at = now() - interval '2 minutes'");
    });
    outbox::relay_settings settings;
    settings.poll = 50ms;
    outbox::relay relay(fixture.loop.get_executor(), pool, out, settings);
    fixture.run([&] { return relay.start(); });
    CHECK(fixture.wait_until(20s, [&] { return !relay.check().ok; }));
    CHECK(relay.check().detail.contains("oldest unsent event is 12"));
    const auto shown = metrics::render_prometheus();
    CHECK(shown.contains("\ncoursegate_outbox_oldest_seconds 12"));
    CHECK(shown.contains("\ncoursegate_outbox_waiting 1\n"));
    out.decide = nullptr;
    CHECK(fixture.wait_until(10s, [&] { return relay.check().ok; }));
    fixture.run([&] { return relay.stop(); });
    fixture.run([&] { return pool.stop(); });
}

TEST_CASE("two relays with lost confirms, refusals and cut connections lose nothing, double nothing "
          "needlessly, and end",
    "[slow]")
{
    const auto seed = std::random_device{}();
    INFO("seed " << seed);
    std::cout << "relay property test, seed " << seed << std::endl;
    std::mt19937 random(seed);
    relay_fixture fixture;
    testkit::tcp_proxy proxy(fixture.data.url());
    auto options = fixture.options;
    options.url = base::secret(proxy.url(options.url.expose()));
    db::pool first(fixture.loop.get_executor(), options);
    db::pool second(fixture.loop.get_executor(), options);

    scripted_publisher out;
    out.latency = 2ms;
    std::map<std::string, int> lost_confirms, sent;
    out.decide = [&](const events::outgoing& message, int) {
        const auto dice = random() % 100;
        if (dice < 10)
            return events::delivery::refused;
        if (dice < 20)
            return events::delivery::unknown; // never arrived
        ++sent[message.message_id];
        if (dice < 30) {
            ++lost_confirms[message.message_id]; // arrived, and nobody knows
            return events::delivery::unknown;
        }
        return events::delivery::confirmed;
    };
    outbox::relay_settings settings;
    settings.batch = 40;
    settings.workers = 3;
    settings.poll = 100ms;
    settings.refused_pause = 50ms;
    settings.claim = 3s;
    outbox::relay first_relay(fixture.loop.get_executor(), first, out, settings);
    outbox::relay second_relay(fixture.loop.get_executor(), second, out, settings);
    fixture.run([&]() -> async::task<void> {
        co_await first_relay.start();
        co_await second_relay.start();
    });

    std::vector<std::string> ids;
    int cuts = 0;
    int in_doubt = 0;
    for (int round = 0; round < 30; ++round) {
        const auto more = fixture.insert_events(100);
        ids.insert(ids.end(), more.begin(), more.end());
        for (int i = 0; i < 5; ++i) // handed over, unless the commit is in doubt
            try {
                ids.push_back(fixture.insert_through_pool(i % 2 == 0 ? first : second));
            }
            catch (const base::dependency_down&) {
                ++in_doubt;
            }
        fixture.wait_until(std::chrono::milliseconds(random() % 60), [] { return false; });
        if (random() % 4 == 0) {
            proxy.reset_connections();
            ++cuts;
        }
    }
    CHECK(fixture.wait_until(90s, [&] { return fixture.outbox_row_count() == 0; }));
    fixture.run([&]() -> async::task<void> {
        co_await first_relay.stop();
        co_await second_relay.stop();
        co_await first.stop();
        co_await second.stop();
    });

    std::size_t lost = 0, doubled = 0;
    for (const auto& id : ids) {
        lost += sent[id] == 0;
        // Each lost confirm may double; so may a deletion that a cut connection took along.
        doubled += sent[id] > 1 + lost_confirms[id];
    }
    CHECK(lost == 0);
    CHECK(in_doubt <= cuts);
    // Workers of both relays at the moment of a cut.
    CHECK(doubled <= static_cast<std::size_t>(cuts * 6 * settings.batch));
    CHECK(fixture.outbox_row_count() == 0);
}
