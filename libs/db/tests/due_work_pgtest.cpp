#include "pool_fixture.hpp"

#include <catch2/catch.hpp>

#include <atomic>

using namespace coursegate;
using namespace coursegate::db::tests;

TEST_CASE("a job is woken at its interval while its condition is true or cannot be checked", "[due]")
{
    constexpr db::due_condition is_heavy{1s, "(select max(weight) from items) > 5"};
    fixture fixture;
    std::atomic<int> heavy{0}, never{0}, hourly{0}, checks{0};
    db::pool pool(fixture.loop.get_executor(), fixture.options);
    pool.wake_when(is_heavy, [&] { ++heavy; });
    pool.wake_when({1s, "false"}, [&] { ++never; });
    pool.wake_when({1h, "true"}, [&] { ++hourly; });
    pool.wake_when({1s, "true"}, [&] { ++checks; });
    CHECK_FALSE(testkit::run(fixture.loop, [&] { return pool.is_due(is_heavy); }));
    REQUIRE(testkit::eventually(30s, [&] { return checks > 0; }));
    CHECK(heavy == 0);

    fixture.empty.sql("insert into items (id, name, weight) values (1, 'from another process', 6)");
    CHECK(testkit::run(fixture.loop, [&] { return pool.is_due(is_heavy); }));
    CHECK(testkit::eventually(30s, [&] { return heavy >= 2; }));
    CHECK(never == 0);

    fixture.empty.sql("drop table items");
    CHECK(testkit::eventually(30s, [&] { return never > 0; }));
    CHECK(hourly == 0);
}
