#include "pool_fixture.hpp"

#include "coursegate/db/exec_by_key.hpp"
#include "coursegate/db/transact_each.hpp"
#include "coursegate/testkit/tcp_proxy.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <catch2/catch.hpp>

#include <atomic>
#include <barrier>
#include <thread>

using namespace coursegate;
using namespace coursegate::db::tests;

TEST_CASE("a transaction commits and gives its value to the awaiting coroutine's thread")
{
    fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    testkit::run(fixture.loop, [&] { return pool.start(); });
    CHECK(pool.check().ok);

    std::thread::id inside, after;
    const auto number = testkit::run(fixture.loop, [&]() -> async::task<int> {
        const int value = co_await pool.transact([&](db::transaction& tx) {
            inside = std::this_thread::get_id();
            tx.exec(insert_item, 1, "one");
            return 42;
        });
        after = std::this_thread::get_id();
        co_return value;
    });
    CHECK(number == 42);
    CHECK(inside != std::this_thread::get_id());
    CHECK(after == std::this_thread::get_id());
    CHECK(fixture.item_count() == 1);
    stop(fixture.loop, pool);
}

TEST_CASE("a sweep continues after a row that fails, and stops when a dependency is down")
{
    fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    int calls = 0;
    const auto body = [&](db::transaction& tx, const base::uuid&) {
        ++calls;
        tx.exec(insert_item, calls, std::to_string(calls));
        if (calls == 1)
            throw std::out_of_range("a bad row");
        if (calls == 3)
            throw base::dependency_down("gone");
    };
    const auto sweep = [&] { return db::transact_each(pool, std::vector<base::uuid>(4), "failed", body); };
    CHECK_THROWS_AS(testkit::run(fixture.loop, sweep), base::dependency_down);
    CHECK(calls == 3);
    CHECK(fixture.item_count() == 1);
    stop(fixture.loop, pool);
}

TEST_CASE("what the body throws rolls back and reaches the caller")
{
    fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    const auto body = [](db::transaction& tx) {
        tx.exec(insert_item, 1, "one");
        throw std::out_of_range("enough");
    };
    CHECK_THROWS_AS(transact(fixture.loop, pool, body), std::out_of_range);
    CHECK(fixture.item_count() == 0);
    CHECK(pool.check().ok);
    stop(fixture.loop, pool);
}

TEST_CASE("a violated constraint is named, at the statement and at COMMIT")
{
    fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    const auto constraint = [&](const std::string& sql) -> std::string {
        try {
            transact(fixture.loop, pool, [&](db::transaction& tx) {
                tx.exec(insert_item, 1, "one");
                tx.exec(db::statement{"test.any", sql, db::plan_each_call});
            });
        }
        catch (const db::constraint_violation& e) {
            return e.constraint;
        }
        return "none";
    };
    CHECK(constraint("insert into items (id, name) values (1, 'two')") == "items_pkey");
    CHECK(constraint("insert into items (id, name) values (2, 'one')") == "items_name_key");
    CHECK(constraint("insert into items (id, name, weight) values (2, 'two', 0)") == "items_weight_check");
    CHECK(constraint("insert into items (id) values (2)") == "items_name_not_null");
    CHECK(constraint("insert into items (id, name, parent) values (2, 'two', 77)") == "items_parent_fkey");
    CHECK(constraint("set constraints all deferred") == "none");
    fixture.empty.owner().transact([](db::transaction& tx) { tx.exec_script("delete from items"); });
    CHECK(constraint("with x as (select set_config('a.b', '', true)) select 1") == "none");

    // Deferred: nothing is wrong until COMMIT.
    try {
        transact(fixture.loop, pool, [](db::transaction& tx) {
            tx.exec_script("set constraints all deferred");
            tx.exec_script("insert into items (id, name, parent) values (9, 'nine', 77)");
        });
        FAIL("committed");
    }
    catch (const db::constraint_violation& e) {
        CHECK(e.constraint == "items_parent_fkey");
    }
    stop(fixture.loop, pool);
}

TEST_CASE("an error that the body swallows is not taken for success")
{
    fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    const auto body = [](db::transaction& tx) {
        tx.exec(insert_item, 1, "one");
        try {
            tx.exec(insert_item, 1, "again");
        }
        catch (const db::constraint_violation&) {
        }
    };
    CHECK_THROWS_AS(transact(fixture.loop, pool, body), db::constraint_violation);
    CHECK(fixture.item_count() == 0);
    stop(fixture.loop, pool);
}

TEST_CASE("deferred statements run in their order, and share the outcome of their transaction")
{
    static constexpr db::statement select_one{"test.select_one", "select 1"};
    fixture fixture;
    auto& session = fixture.empty.owner();
    session.transact([](db::transaction& tx) {
        tx.exec_deferred(insert_item, 1, "it's");
        CHECK(tx.exec(db::statement{"test.any_item", "select from items"}).size() == 1);
        tx.exec_deferred(insert_item, 2, "two");
    });
    CHECK(fixture.item_count() == 2);

    const std::function<void(db::transaction&)> endings[] = {[](auto&) {},
        [](auto& tx) { tx.exec(select_one); },
        [](auto& tx) { tx.exec_batch("test.batch", {{select_one, {}}}); },
        [](auto& tx) { tx.exec_script("select"); }};
    for (const auto& end : endings) {
        const auto duplicate = [&](db::transaction& tx) {
            tx.exec(insert_item, 3, "three");
            tx.exec_deferred(insert_item, 1, "again");
            end(tx);
        };
        CHECK_THROWS_AS(session.transact(duplicate), db::constraint_violation);
        CHECK(fixture.item_count() == 2);
    }

    const auto abandon = [](db::transaction& tx) {
        tx.exec_deferred(insert_item, 4, "four");
        throw std::runtime_error("abandoned");
    };
    CHECK_THROWS_WITH(session.transact(abandon), "abandoned");
    CHECK(fixture.item_count() == 2);
}

TEST_CASE("a deadlock is retried even if the transaction has waited for long")
{
    testkit::database data;
    int attempts = 0;
    data.owner().transact([&](db::transaction& tx) {
        if (++attempts == 1)
            tx.exec_script("do $$ begin perform pg_sleep(3); raise deadlock_detected; end $$");
    });
    CHECK(attempts == 2);
}

TEST_CASE("two transactions that deadlock both succeed")
{
    fixture fixture;
    fixture.empty.owner().transact([](db::transaction& tx) {
        tx.exec(insert_item, 1, "one");
        tx.exec(insert_item, 2, "two");
    });
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    std::barrier both(2);
    std::atomic<int> runs{0}, ended{0};
    const auto touch = [&](std::int64_t first, std::int64_t second) -> async::task<void> {
        bool again = false;
        co_await pool.transact([&, first, second](db::transaction& tx) mutable {
            ++runs;
            constexpr db::statement rename{
                "test.rename", "update items set name = name || '.' where id = $1"};
            tx.exec(rename, first);
            if (!again)
                both.arrive_and_wait(); // each holds what the other wants
            again = true;
            tx.exec(rename, second);
        });
        ++ended;
    };
    boost::asio::co_spawn(fixture.loop, touch(1, 2), boost::asio::detached);
    boost::asio::co_spawn(fixture.loop, touch(2, 1), boost::asio::detached);
    testkit::run(fixture.loop, [&] { return testkit::eventually_async(20s, [&] { return ended == 2; }); });
    CHECK(ended == 2);
    CHECK(runs == 3); // one of them had to begin again
    stop(fixture.loop, pool);
}

TEST_CASE("a connection lost before COMMIT is replaced and the body runs again, once in effect")
{
    fixture fixture;
    testkit::tcp_proxy proxy(fixture.empty.url());
    fixture.options.url = base::secret(proxy.url(fixture.empty.url()));
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    int runs = 0;
    transact(fixture.loop, pool, [&](db::transaction& tx) {
        tx.exec(insert_item, 1, "one");
        if (++runs == 1)
            proxy.reset_connections();
        tx.exec(insert_item, 2, "two");
    });
    CHECK(runs == 2);
    CHECK(fixture.item_count() == 2);

    // Idle connections that died unseen (a restarted server) cost nothing either.
    proxy.reset_connections();
    transact(fixture.loop, pool, [](db::transaction& tx) { tx.exec(insert_item, 3, "three"); });
    CHECK(fixture.item_count() == 3);
    CHECK(pool.check().ok);
    stop(fixture.loop, pool);
}

TEST_CASE("lookups by key are planned once, and later statements as usual", "[by_key]")
{
    static constexpr db::statement look_up{
        "test.look_up", "select name from unnest($1::bigint[]) as t (id) join items using (id)"};
    static constexpr db::statement planning{"test.planning", R"(
        select custom_plans, (select count(*) from pg_settings where setting <> reset_val
            and category like 'Query Tuning%' and (name, setting) <> ('jit', 'off')) as changed_settings
        from pg_prepared_statements where name = 'test.look_up')"};
    fixture fixture;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    transact(fixture.loop, pool, [](db::transaction& tx) {
        const auto found = db::exec_by_key(
            tx, "test.by_key", {{insert_item, {1, "one"}}, {look_up, {std::vector<std::int64_t>{1}}}});
        REQUIRE(found.size() == 2);
        CHECK(db::get<std::string>(found[1][0], "name") == "one");
        const auto after = tx.exec(planning);
        CHECK(db::get<int>(after[0], "custom_plans") == 0);
        CHECK(db::get<int>(after[0], "changed_settings") == 0);
    });
    stop(fixture.loop, pool);
}

TEST_CASE("a lookup by key is planned again after it has been slow")
{
    // PostgreSQL calls an immutable function when it makes the plan.
    static constexpr db::statement look_up{
        "test.slow_lookup", "select pg_temp.planned_at() as planned_at from pg_sleep($1)"};
    testkit::database empty{/*migrated=*/false};
    empty.owner().transact([](db::transaction& tx) {
        tx.exec_script("create function pg_temp.planned_at() returns timestamptz immutable language plpgsql"
                       " as 'begin return clock_timestamp(); end'");
        const auto time_of_plan = [&](double seconds) {
            const auto found = db::exec_by_key(tx, "test.by_key", {{look_up, {seconds}}});
            return db::get<base::time_point>(found[0][0], "planned_at");
        };
        const auto first = time_of_plan(0.11);
        CHECK(time_of_plan(0) > first);
    });
}

TEST_CASE("pipelined statements return results in order, and fail as they do alone")
{
    fixture fixture;
    testkit::tcp_proxy proxy(fixture.empty.url());
    fixture.options.url = base::secret(proxy.url(fixture.empty.url()));
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    int runs = 0;
    transact(fixture.loop, pool, [&](db::transaction& tx) {
        tx.exec(count_items);
        if (++runs == 1)
            proxy.reset_connections();
        const auto found =
            tx.exec_batch("test.together", {{insert_item, {1, "it's \\ \"one\""}}, {count_items, {}},
                                               {insert_item, {2, "two"}}, {count_items, {}}});
        REQUIRE(found.size() == 4);
        CHECK(found[0].affected_rows() == 1);
        CHECK(db::get<int>(found[1][0], "n") == 1);
        CHECK(db::get<int>(found[3][0], "n") == 2);
    });
    CHECK(runs == 2);
    constexpr db::statement find{"test.find", "select name from items where id = $1"};
    transact(fixture.loop, pool, [&](db::transaction& tx) {
        CHECK(db::get<std::string>(tx.exec(find, 1)[0], "name") == "it's \\ \"one\"");
    });

    try {
        transact(fixture.loop, pool, [](db::transaction& tx) {
            tx.exec_batch("test.together",
                {{insert_item, {3, "three"}}, {insert_item, {2, "again"}}, {insert_item, {4, "four"}}});
        });
        FAIL("committed");
    }
    catch (const db::constraint_violation& e) {
        CHECK(e.constraint == "items_pkey");
    }
    CHECK(fixture.item_count() == 2);
    stop(fixture.loop, pool);
}

TEST_CASE("a backend ended by the administrator does not lose or repeat anything")
{
    fixture fixture(/*connections=*/1);
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    constexpr db::statement my_pid{"test.pid", "select pg_backend_pid() as pid"};
    constexpr db::statement end{"test.end", "select pg_terminate_backend($1)"};
    int runs = 0;
    transact(fixture.loop, pool, [&](db::transaction& tx) {
        tx.exec(insert_item, 1, "one");
        if (++runs == 1) {
            const auto pid = db::get<int>(tx.exec(my_pid)[0], "pid");
            fixture.empty.owner().transact([&](db::transaction& other) { other.exec(end, pid); });
        }
        tx.exec(insert_item, 2, "two");
    });
    CHECK(runs == 2);
    CHECK(fixture.item_count() == 2);
    stop(fixture.loop, pool);
}

TEST_CASE("a connection lost during COMMIT is in doubt and never retried")
{
    fixture fixture(/*connections=*/1);
    fixture.empty.owner().transact([](db::transaction& tx) {
        tx.exec_script(R"(
    create function wait_at_commit() returns trigger language plpgsql as
      $$ begin perform pg_advisory_xact_lock(1); return null; end $$;
    create constraint trigger wait after insert on items deferrable initially deferred
      for each row execute function wait_at_commit())");
    });
    fixture.empty.owner().execute_plain("select pg_advisory_lock(1)");
    testkit::tcp_proxy proxy(fixture.empty.url());
    fixture.options.url = base::secret(proxy.url(fixture.empty.url()));
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    std::atomic<int> runs{0};
    std::thread cutter;
    bool was_committing = false;
    try {
        transact(fixture.loop, pool, [&](db::transaction& tx) {
            ++runs;
            tx.exec(insert_item, 1, "one");
            cutter = std::thread([&] {
                // The backend is inside the trigger, so COMMIT has arrived.
                constexpr db::statement committing{"test.committing", R"(
    select exists (select from pg_stat_activity where application_name = 'pool_pgtest' and query = 'commit'
        and wait_event = 'advisory') as yes)"};
                was_committing = testkit::eventually(10s, [&] {
                    return fixture.empty.owner().transact([&](db::transaction& other) {
                        return db::get<bool>(other.exec(committing)[0], "yes");
                    });
                });
                proxy.reset_connections();
            });
        });
        FAIL("committed");
    }
    catch (const db::in_doubt& e) {
        CHECK(std::string(e.what()).contains("COMMIT"));
    }
    cutter.join();
    CHECK(was_committing);
    CHECK(runs == 1);
    CHECK_FALSE(pool.check().ok);
    stop(fixture.loop, pool);
}

TEST_CASE("an asynchronous commit affects only one transaction")
{
    fixture fixture(/*connections=*/1); // one connection: all see its settings
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    constexpr db::statement waits{"test.waits", "select current_setting('synchronous_commit') as how"};
    const auto how = [&](const std::function<void(db::transaction&)>& first) {
        auto body = [&](db::transaction& tx) {
            first(tx);
            return db::get<std::string>(tx.exec(waits)[0], "how");
        };
        return testkit::run(fixture.loop, [&] { return pool.transact(body); });
    };
    CHECK(how([](db::transaction& tx) { tx.exec_script("set synchronous_commit = on"); }) == "on");
    CHECK(how([](db::transaction& tx) { tx.commit_asynchronously(); }) == "off");
    CHECK(how([](db::transaction&) {}) == "on");
    stop(fixture.loop, pool);
}

TEST_CASE("the statements of a snapshot see one moment, and none may write")
{
    fixture fixture(/*connections=*/1);
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    const auto counted = [&](auto& how) {
        auto body = [&](db::transaction& tx) {
            const auto before = db::get<int>(tx.exec(count_items)[0], "n");
            fixture.empty.owner().transact(
                [&](db::transaction& other) { other.exec(insert_item, before + 1, std::to_string(before)); });
            return std::pair(before, db::get<int>(tx.exec(count_items)[0], "n"));
        };
        return testkit::run(fixture.loop, [&] { return how(body); });
    };
    auto snapshot = [&](auto body) { return pool.snapshot(body); };
    auto usual = [&](auto body) { return pool.transact(body); };
    CHECK(counted(snapshot) == std::pair(0, 0));
    CHECK(counted(usual) == std::pair(1, 2)); // which is what a snapshot is for
    const auto write = [](db::transaction& tx) { return tx.exec(insert_item, 9, "nine").size(); };
    CHECK_THROWS_AS(testkit::run(fixture.loop, [&] { return pool.snapshot(write); }), std::logic_error);
    CHECK(fixture.item_count() == 2);
    stop(fixture.loop, pool);
}

TEST_CASE("autocommit commits one statement and rejects a second")
{
    fixture fixture(/*connections=*/1);
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    bool woken = false;
    pool.on_commit("items", [&] { woken = true; });
    const auto run_autocommit = [&](auto body) {
        return testkit::run(fixture.loop, [&] { return pool.autocommit(body); });
    };

    const auto written = run_autocommit([](db::transaction& tx) {
        tx.wake_after_commit("items");
        return tx.exec(insert_item, 1, "one").affected_rows();
    });
    CHECK(written == 1);
    CHECK(woken);
    CHECK(fixture.item_count() == 1);
    CHECK_THROWS_AS(
        run_autocommit([](db::transaction& tx) { return tx.exec(insert_item, 1, "again").size(); }),
        db::constraint_violation);
    const auto two = [](db::transaction& tx) {
        tx.exec(insert_item, 2, "two");
        return tx.exec(insert_item, 3, "three").size();
    };
    CHECK_THROWS_AS(run_autocommit(two), std::logic_error);
    CHECK(fixture.item_count() == 2); // the first had committed
    const auto two_reads = [](db::transaction& tx) {
        constexpr db::statement select_items{"test.select_items", "select from items"};
        return tx.exec(select_items).size() + tx.exec(select_items).size();
    };
    CHECK(testkit::run(fixture.loop, [&] { return pool.read_once(two_reads); }) == 4);
    CHECK(pool.check().ok);
    stop(fixture.loop, pool);
}

TEST_CASE("a connection lost during autocommit is in doubt; one that died earlier is replaced")
{
    fixture fixture(/*connections=*/1);
    testkit::tcp_proxy proxy(fixture.empty.url());
    fixture.options.url = base::secret(proxy.url(fixture.empty.url()));
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    const auto run_autocommit = [&](auto body) {
        return testkit::run(fixture.loop, [&] { return pool.autocommit(body); });
    };
    run_autocommit([](db::transaction& tx) { return tx.exec(insert_item, 1, "one").size(); });

    proxy.reset_connections(); // while idle
    run_autocommit([](db::transaction& tx) { return tx.exec(insert_item, 2, "two").size(); });
    CHECK(fixture.item_count() == 2);

    fixture.empty.owner().execute_plain("select pg_advisory_lock(1)");
    constexpr db::statement insert_slowly{"test.insert_slowly",
        "with w as (select pg_advisory_xact_lock(1)) insert into items select 3, 'three' from w"};
    std::atomic<int> runs{0};
    std::thread cutter([&] {
        constexpr db::statement waits{"test.waits_for_lock", R"(
    select exists (select from pg_stat_activity where application_name = 'pool_pgtest'
        and wait_event = 'advisory') as yes)"};
        testkit::eventually(10s, [&] {
            return fixture.empty.owner().transact(
                [&](db::transaction& other) { return db::get<bool>(other.exec(waits)[0], "yes"); });
        });
        proxy.reset_connections();
    });
    CHECK_THROWS_AS(run_autocommit([&](db::transaction& tx) {
        ++runs;
        return tx.exec(insert_slowly).size();
    }),
        db::in_doubt);
    cutter.join();
    CHECK(runs == 1);
    stop(fixture.loop, pool);
}

TEST_CASE("read_once retries after a lost connection, and shared instances belong to the pool")
{
    fixture fixture(/*connections=*/1);
    testkit::tcp_proxy proxy(fixture.empty.url());
    fixture.options.url = base::secret(proxy.url(fixture.empty.url()));
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    const auto check = [](db::transaction& tx) {
        ++tx.shared_instance<std::atomic<int>>();
        return db::get<int>(tx.exec(count_items)[0], "n");
    };
    const auto read_once = [&] { return testkit::run(fixture.loop, [&] { return pool.read_once(check); }); };
    CHECK(read_once() == 0);
    proxy.reset_connections();
    CHECK(read_once() == 0);
    const auto checks = [](db::transaction& tx) { return tx.shared_instance<std::atomic<int>>().load(); };
    CHECK(testkit::run(fixture.loop, [&] { return pool.transact(checks); }) >= 2); // the same one for all
    stop(fixture.loop, pool);
}
