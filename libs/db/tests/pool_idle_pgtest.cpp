// A pool shrinks when it is idle, and grows again.
#include "pool_fixture.hpp"

#include <boost/asio/co_spawn.hpp>
#include <catch2/catch.hpp>

#include <atomic>

using namespace coursegate;
using namespace coursegate::db::tests;

namespace {

constexpr db::statement select_own_backend{"test.own_backend", "select pg_backend_pid() as pid"};
constexpr db::statement count_pool_backends{"test.count_backends", R"(
    select count(*) as n from pg_stat_activity
    where datname = current_database() and application_name = 'pool_pgtest')"};

int backend_pid_of(db::transaction& tx)
{
    return db::get<int>(tx.exec(select_own_backend)[0], "pid");
}

// True if `count` transactions, each of which waits for the others, were open at the same time.
bool run_concurrently(fixture& fixture, db::pool& pool, int count)
{
    std::atomic<int> begun{0}, met{0};
    int ended = 0;
    const auto meet = [&](db::transaction& tx) {
        backend_pid_of(tx);
        ++begun;
        met += testkit::eventually(10s, [&] { return begun == count; }) ? 1 : 0;
    };
    for (int i = 0; i < count; ++i)
        boost::asio::co_spawn(fixture.loop, pool.transact(meet), [&](const std::exception_ptr&) { ++ended; });
    testkit::run(
        fixture.loop, [&] { return testkit::eventually_async(60s, [&] { return ended == count; }); }, 90s);
    return met == count;
}

} // namespace

TEST_CASE("an idle pool keeps its first connection, and opens the others when they are needed", "[idle]")
{
    fixture fixture(/*connections=*/4);
    fixture.options.idle_timeout = 200ms;
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    const auto backends = [](db::transaction& tx) {
        return db::get<int>(tx.exec(count_pool_backends)[0], "n");
    };
    const int first = transact(fixture.loop, pool, backend_pid_of);
    for (int round = 0; round < 3; ++round) {
        CHECK(run_concurrently(fixture, pool, 4));
        const auto quiet_from = std::chrono::steady_clock::now() + 2 * fixture.options.idle_timeout;
        CHECK(testkit::eventually(20s, [&] {
            return std::chrono::steady_clock::now() > quiet_from &&
                   fixture.empty.owner().transact(backends) == 1;
        }));
        CHECK(transact(fixture.loop, pool, backend_pid_of) == first);
    }
    CHECK(pool.check().ok);
    stop(fixture.loop, pool);
}
