// Pool health, limits, timeouts and shutdown.
#include "pool_fixture.hpp"

#include "coursegate/metrics/metrics.hpp"
#include "coursegate/testkit/captured_log.hpp"
#include "coursegate/testkit/tcp_proxy.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <catch2/catch.hpp>

#include <atomic>
#include <thread>

using namespace coursegate;
using namespace coursegate::db::tests;

TEST_CASE("calls fail as unavailable within seconds during an outage, and the pool reconnects")
{
    fixture fixture;
    testkit::tcp_proxy proxy(fixture.empty.url());
    fixture.options.url = base::secret(proxy.url(fixture.empty.url()));
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    proxy.set_refusing(true);

    const auto began = std::chrono::steady_clock::now();
    CHECK_THROWS_AS(testkit::run(fixture.loop, [&] { return pool.start(); }), db::unavailable);
    CHECK(std::chrono::steady_clock::now() - began < 20s);
    CHECK_FALSE(pool.check().ok);
    CHECK_FALSE(pool.check().detail.empty());

    proxy.set_refusing(false);
    transact(fixture.loop, pool, [](db::transaction& tx) { tx.exec(insert_item, 1, "one"); });
    CHECK(pool.check().ok);

    // A short absence (a restart) is waited out.
    proxy.set_refusing(true);
    proxy.reset_connections();
    const auto before = proxy.accepted_connections();
    std::thread back([&] {
        // Waits until the pool has retried.
        testkit::eventually(3s, [&] { return proxy.accepted_connections() >= before + 3; });
        proxy.set_refusing(false);
    });
    transact(fixture.loop, pool, [](db::transaction& tx) { tx.exec(insert_item, 2, "two"); });
    back.join();
    CHECK(fixture.item_count() == 2);
    stop(fixture.loop, pool);
}

TEST_CASE("connection attempts to a refusing server are throttled, however many callers wait")
{
    fixture fixture;
    testkit::tcp_proxy proxy(fixture.empty.url());
    fixture.options.url = base::secret(proxy.url(fixture.empty.url()) + "_of_nobody");
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    const auto check = [&] {
        transact(fixture.loop, pool, [](db::transaction& tx) { tx.exec(count_items); });
    };
    CHECK_THROWS_AS(check(), db::unavailable);
    const auto before = proxy.accepted_connections();
    CHECK(before < 20);
    CHECK_THROWS_AS(check(), db::unavailable); // three seconds
    // Each attempt opens two connections: the second checks whether the server is up at all.
    CHECK(proxy.accepted_connections() <= before + 8);
    stop(fixture.loop, pool);
}

TEST_CASE("a connection error does not show the password")
{
    fixture fixture;
    auto wrong = fixture.options;
    wrong.url = base::secret("postgresql://nobody_here:hunter2@127.0.0.1:1/none");
    try {
        db::session session(wrong);
        FAIL("connected");
    }
    catch (const db::unavailable& e) {
        CHECK(std::string(e.what()).find("hunter2") == std::string::npos);
    }
}

TEST_CASE("a statement that takes too long is ended by the server and not repeated")
{
    fixture fixture(/*connections=*/1, 200ms);
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    int runs = 0;
    constexpr db::statement wait{"test.wait", "select pg_advisory_xact_lock(1)"};
    fixture.empty.owner().execute_plain("select pg_advisory_lock(1)");
    const auto body = [&](db::transaction& tx) {
        ++runs;
        tx.exec(wait);
    };
    CHECK_THROWS_AS(transact(fixture.loop, pool, body), db::unavailable);
    CHECK(runs == 1);
    stop(fixture.loop, pool);
}

TEST_CASE("every connection carries its name, path, zone and limits")
{
    fixture fixture;
    fixture.options.search_path = "accounts, catalog";
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    constexpr db::statement show{"test.show", R"(
    select current_setting('application_name') as name, current_setting('search_path') as path,
      current_setting('TimeZone') as zone, current_setting('statement_timeout') as statement,
      current_setting('idle_in_transaction_session_timeout') as idle)"};
    transact(fixture.loop, pool, [&](db::transaction& tx) {
        const auto row = tx.exec(show)[0];
        CHECK(db::get<std::string>(row, "name") == "pool_pgtest");
        CHECK(db::get<std::string>(row, "path") == "accounts, catalog");
        CHECK(db::get<std::string>(row, "zone") == "UTC");
        CHECK(db::get<std::string>(row, "statement") == "15s");
        CHECK(db::get<std::string>(row, "idle") == "15s");
    });
    stop(fixture.loop, pool);
}

TEST_CASE("a migration under a prepared statement does not disturb it")
{
    fixture fixture(/*connections=*/1);
    fixture.empty.owner().transact([](db::transaction& tx) { tx.exec(insert_item, 1, "one"); });
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    constexpr db::statement all{"test.all", "select * from items"};
    const auto columns = [&](db::transaction& tx) { return tx.exec(all).columns(); };
    CHECK(transact(fixture.loop, pool, columns) == 4);
    fixture.empty.owner().transact(
        [](db::transaction& tx) { tx.exec_script("alter table items add column colour text"); });
    CHECK(transact(fixture.loop, pool, columns) == 5);
    stop(fixture.loop, pool);
}

TEST_CASE("two texts under one statement name both run as written")
{
    fixture fixture(/*connections=*/1);
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    const auto value = [&](std::string sql) {
        return transact(fixture.loop, pool, [sql](db::transaction& tx) {
            return db::get<int>(tx.exec(db::statement{"test.same", sql})[0], "v");
        });
    };
    CHECK(value("select 1 as v") == 1);
    CHECK(value("select 2 as v") == 2);
    CHECK(value("select 1 as v") == 1);
    stop(fixture.loop, pool);
}

TEST_CASE("waking happens after COMMIT and only then")
{
    fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    std::atomic<int> woken{0};
    std::atomic<std::int64_t> seen{-1};
    pool.on_commit("topic", [&] {
        seen = fixture.item_count();
        ++woken;
    });
    transact(fixture.loop, pool, [](db::transaction& tx) {
        tx.exec(insert_item, 1, "one");
        tx.wake_after_commit("topic");
        tx.wake_after_commit("topic");
        tx.wake_after_commit("nobody");
    });
    CHECK(woken == 1);
    CHECK(seen == 1);
    const auto fails = [](db::transaction& tx) {
        tx.wake_after_commit("topic");
        throw std::runtime_error("no");
    };
    CHECK_THROWS(transact(fixture.loop, pool, fails));
    CHECK(woken == 1);
    stop(fixture.loop, pool);
}

TEST_CASE("a statement that runs into its time limit is in the metrics and in the slow log, as a slow one is")
{
    const testkit::captured_log log;
    constexpr db::statement slow{"test.slow", "select pg_sleep(0.3)"};
    constexpr db::statement endless{"test.endless", "select pg_sleep(60)"};

    fixture fixture(/*connections=*/1, 3s);
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    transact(fixture.loop, pool, [&](db::transaction& tx) { tx.exec(slow); });
    // Callers treat this timeout like a database outage.
    CHECK_THROWS_AS(
        transact(fixture.loop, pool, [&](db::transaction& tx) { tx.exec(endless); }), db::unavailable);
    stop(fixture.loop, pool);

    const auto shown = metrics::render_prometheus();
    CHECK_THAT(shown, Catch::Contains("coursegate_db_query_seconds_count{query=\"test.slow\"} 1"));
    CHECK_THAT(shown, Catch::Contains("coursegate_db_query_seconds_count{query=\"test.endless\"} 1"));
    CHECK(log.has("\"message\":\"slow statement\",\"query\":\"test.slow\""));
    CHECK(log.has("\"message\":\"slow statement\",\"query\":\"test.endless\""));
}

TEST_CASE("transactions run concurrently up to the pool's size, and the rest wait")
{
    fixture fixture(/*connections=*/3);
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    std::atomic<int> now{0}, peak{0}, ended{0};
    const auto run_one = [&]() -> async::task<void> {
        co_await pool.transact([&](db::transaction&) {
            const int n = ++now;
            int seen = peak;
            while (n > seen && !peak.compare_exchange_weak(seen, n))
                ;
            testkit::eventually(20s, [&] { return peak == 3; });
            --now;
        });
        ++ended;
    };
    for (int i = 0; i < 9; ++i)
        boost::asio::co_spawn(fixture.loop, run_one(), boost::asio::detached);
    testkit::run(fixture.loop, [&] { return testkit::eventually_async(20s, [&] { return ended == 9; }); });
    CHECK(ended == 9);
    CHECK(peak == 3);
    stop(fixture.loop, pool);
}

TEST_CASE("stopping lets what was queued finish and refuses the rest")
{
    fixture fixture(/*connections=*/1);
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    std::atomic<int> ended{0};
    const auto run_one = [&](int id) -> async::task<void> {
        co_await pool.transact([id](db::transaction& tx) { tx.exec(insert_item, id, std::to_string(id)); });
        ++ended;
    };
    for (int i = 0; i < 20; ++i)
        boost::asio::co_spawn(fixture.loop, run_one(i), boost::asio::detached);
    testkit::run(fixture.loop, [&]() -> async::task<void> {
        co_await testkit::yield();
        co_await pool.stop();
        co_await pool.stop();
    });
    CHECK(fixture.item_count() == 20);
    testkit::run(fixture.loop, [&] { return testkit::eventually_async(20s, [&] { return ended == 20; }); });
    CHECK(ended == 20);
    const auto nothing = [](db::transaction&) {};
    CHECK_THROWS_AS(transact(fixture.loop, pool, nothing), db::unavailable);
}

TEST_CASE("a pool may be destroyed without having been started or stopped")
{
    fixture fixture;
    {
        db::pool unused(fixture.loop.get_executor(), fixture.options);
    }
    db::pool used(fixture.loop.get_executor(), fixture.options);
    transact(fixture.loop, used, [](db::transaction& tx) { tx.exec(insert_item, 1, "one"); });
    CHECK(fixture.item_count() == 1);
}

TEST_CASE("values come back as they were sent")
{
    fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    constexpr db::statement echo{"test.echo", R"(
    select $1::boolean as b, $2::bigint as i, $3::double precision as d, $4::text as t, $5::uuid as u,
      $6::timestamptz as at, $7::bigint[] as ids, $8::text[] as names, $9::bytea as raw, $10::text as missing,
      $11::timestamptz as forever, $12::boolean[] as flags, $13::uuid[] as uuids, $14::timestamptz[] as times)"};
    const auto id = base::new_uuid();
    const auto at = base::now();
    const std::string text = "Привет, \"мир\"\n\\ ' ;--";
    std::string raw;
    for (int i = 0; i < 256; ++i)
        raw += static_cast<char>(i);
    const std::vector<std::int64_t> ids{1, -9223372036854775807, 3};
    const std::vector<std::string> names{"", "NULL", "null", "a,b", "{}", "\"\\\"", " spaced ", text};
    transact(fixture.loop, pool, [&](db::transaction& tx) {
        const auto row = tx.exec(echo, true, std::int64_t{1} << 62, 0.1 + 0.2, text, id, at, ids, names,
            db::bytea_param(raw), std::nullopt, base::time_point::max(), std::vector<bool>{true, false},
            std::vector<base::uuid>{id}, db::timestamp_array({at, std::nullopt}))[0];
        CHECK(db::get<bool>(row, "b"));
        CHECK(db::get<std::int64_t>(row, "i") == std::int64_t{1} << 62);
        CHECK(db::get<double>(row, "d") == 0.1 + 0.2);
        CHECK(db::get<std::string>(row, "t") == text);
        CHECK(db::get<base::uuid>(row, "u") == id);
        CHECK(db::get<base::time_point>(row, "at") == at);
        CHECK(db::get<std::vector<std::int64_t>>(row, "ids") == ids);
        CHECK(db::get<std::vector<std::string>>(row, "names") == names);
        CHECK(db::get_bytes(row, "raw") == raw);
        CHECK_FALSE(db::get_optional<std::string>(row, "missing").has_value());
        CHECK(db::get<base::time_point>(row, "forever") == base::time_point::max());
        CHECK(db::get<std::string>(row, "flags") == "{t,f}");
        CHECK_THROWS_AS(db::get<std::string>(row, "missing"), std::logic_error);
        CHECK_THROWS_AS(db::get<std::string>(row, "no_such_column"), std::logic_error);
        CHECK_THROWS_AS(db::get<int>(row, "i"), std::logic_error);
        CHECK_THROWS_AS(db::get<bool>(row, "i"), std::logic_error);
        CHECK_THROWS_AS(db::get<base::uuid>(row, "t"), std::logic_error);
    });
    const auto zero = [](db::transaction& tx) { tx.exec(insert_item, 1, std::string("a\0b", 3)); };
    CHECK_THROWS_AS(transact(fixture.loop, pool, zero), std::invalid_argument);
    stop(fixture.loop, pool);
}

// 17 s of waiting for limits that are seconds by nature.
TEST_CASE("an unresponsive server is disconnected after its own timeouts have passed", "[.long]")
{
    fixture fixture(/*connections=*/1, 500ms);
    testkit::tcp_proxy proxy(fixture.empty.url());
    fixture.options.url = base::secret(proxy.url(fixture.empty.url()));
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    testkit::run(fixture.loop, [&] { return pool.start(); });
    proxy.pause();
    const auto body = [](db::transaction& tx) { tx.exec(insert_item, 1, "one"); };
    CHECK_THROWS_AS(testkit::run(fixture.loop, [&] { return pool.transact(body); }, 40s), db::unavailable);
    proxy.resume();
    transact(fixture.loop, pool, body);
    CHECK(fixture.item_count() == 1);
    stop(fixture.loop, pool);
}
