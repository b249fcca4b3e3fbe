#include "coursegate/db/lease.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

#include <thread>

using namespace coursegate;
using namespace std::chrono_literals;

namespace {

struct lease_fixture
{
    lease_fixture()
    {
        empty.owner().transact([](db::transaction& tx) {
            tx.exec_script(
                "create table leases (name text primary key, holder text not null, term bigint not null,"
                " held_until timestamptz not null)");
        });
    }

    std::optional<db::lease> try_acquire(const std::string& holder, std::chrono::milliseconds ttl)
    {
        return empty.owner().transact(
            [&](db::transaction& tx) { return db::acquire_lease(tx, "sweep", holder, ttl); });
    }
    bool is_leader(const db::lease& lease)
    {
        return empty.owner().transact([&](db::transaction& tx) { return db::is_still_leader(tx, lease); });
    }

    void expire_now()
    {
        empty.owner().transact([](db::transaction& tx) {
            tx.exec_script("update leases set held_until = now() - interval '1 second'");
        });
    }

    testkit::database empty{/*migrated=*/false};
};

} // namespace

TEST_CASE("one holder at a time; the term grows with each change of holder")
{
    lease_fixture fixture;
    const auto first = fixture.try_acquire("a", 1h);
    REQUIRE(first);
    CHECK(first->term == 1);
    CHECK_FALSE(fixture.try_acquire("b", 1h));
    const auto renewed = fixture.try_acquire("a", 100ms);
    REQUIRE(renewed);
    CHECK(renewed->term == 1);
    CHECK(fixture.is_leader(*first));

    std::optional<db::lease> second;
    CHECK(testkit::eventually(20s, [&] { return (second = fixture.try_acquire("b", 1h)).has_value(); }));
    CHECK(second->term == 2);
    CHECK_FALSE(fixture.is_leader(*first));
    CHECK(fixture.is_leader(*second));
    CHECK_FALSE(fixture.try_acquire("a", 1h));
}

TEST_CASE("a lease that ran out still fences while nobody else took it")
{
    lease_fixture fixture;
    const auto lease = fixture.try_acquire("a", 1h);
    REQUIRE(lease);
    fixture.expire_now();
    CHECK(fixture.is_leader(*lease));
    CHECK(fixture.try_acquire("a", 1s)->term == 1);
}

TEST_CASE("releasing a lease lets the next holder acquire it at once, with a new term")
{
    lease_fixture fixture;
    const auto lease = fixture.try_acquire("a", 1h);
    REQUIRE(lease);
    fixture.empty.owner().transact([&](db::transaction& tx) { db::release_lease(tx, *lease); });
    CHECK_FALSE(fixture.is_leader(*lease));
    CHECK(fixture.try_acquire("b", 1h)->term == 2);
    // A second release by the former holder has no effect.
    fixture.empty.owner().transact([&](db::transaction& tx) { db::release_lease(tx, *lease); });
    CHECK_FALSE(fixture.try_acquire("a", 1s));
}

TEST_CASE("a new leader waits until the fenced work of the old one has ended")
{
    lease_fixture fixture;
    const auto old = fixture.try_acquire("a", 1h);
    REQUIRE(old);
    fixture.expire_now();

    db::settings options;
    options.url = base::secret(fixture.empty.url());
    db::session other(options);
    std::optional<db::lease> fresh;
    std::thread taker;
    std::atomic<bool> taken{false};
    fixture.empty.owner().transact([&](db::transaction& tx) {
        REQUIRE(db::is_still_leader(tx, *old));
        taker = std::thread([&] {
            fresh = other.transact(
                [](db::transaction& inner) { return db::acquire_lease(inner, "sweep", "b", 1h); });
            taken = true;
        });
        CHECK_FALSE(testkit::eventually(200ms, [&] { return taken.load(); }));
    });
    taker.join();
    REQUIRE(fresh);
    CHECK(fresh->term == 2);
}

TEST_CASE("a follower checks the lease without writing")
{
    lease_fixture fixture;
    REQUIRE(fixture.try_acquire("a", 1h));
    fixture.empty.owner().transact([](db::transaction& tx) {
        CHECK_FALSE(db::acquire_lease(tx, "sweep", "b", 1h));
        constexpr db::statement has_written{
            "test.has_written", "select pg_current_xact_id_if_assigned() is not null as yes"};
        CHECK_FALSE(db::get<bool>(tx.exec(has_written)[0], "yes"));
    });
}

TEST_CASE("of many that try at once exactly one leads")
{
    lease_fixture fixture;
    db::settings options;
    options.url = base::secret(fixture.empty.url());
    std::atomic<int> leaders{0};
    std::vector<std::thread> all;
    for (int i = 0; i < 8; ++i)
        all.emplace_back([&, i] {
            db::session session(options);
            const auto holder = "h" + std::to_string(i);
            if (session.transact(
                    [&](db::transaction& tx) { return db::acquire_lease(tx, "sweep", holder, 1min); }))
                ++leaders;
        });
    for (auto& t : all)
        t.join();
    CHECK(leaders == 1);
}
