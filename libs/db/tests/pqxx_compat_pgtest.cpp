// What libpqxx 6 and 7 do differently, and a connection must do alike on both.
#include "pool_fixture.hpp"

#include <catch2/catch.hpp>

namespace coursegate::db::tests {

TEST_CASE("a statement is prepared again after a failed attempt, but not after a rollback")
{
    fixture fixture;
    auto& owner = fixture.empty.owner();
    constexpr db::statement insert_late{"test.insert_late", "insert into late values ($1)"};
    const auto insert_both = [&](int first, int second) {
        owner.transact([&](db::transaction& tx) {
            tx.exec(insert_item, 1, "one");
            tx.exec(insert_late, first);
            tx.exec_batch("test.late_batch", {{insert_late, {second}}});
        });
    };
    CHECK_THROWS_AS(insert_both(1, 2), pqxx::undefined_table);
    owner.execute_plain("create table late (id int primary key)");
    CHECK_THROWS_AS(insert_both(1, 1), db::constraint_violation);
    insert_both(1, 2);
    CHECK(fixture.item_count() == 1);
}

TEST_CASE("a connection error in reply to COMMIT is in doubt, even if the socket is still open")
{
    fixture fixture;
    fixture.empty.owner().execute_plain(R"(
    create function fail() returns trigger language plpgsql as 'begin raise connection_failure; end';
    create constraint trigger fail after insert on items deferrable initially deferred
      for each row execute function fail())");
    int runs = 0;
    const auto body = [&](db::transaction& tx) {
        ++runs;
        tx.exec(insert_item, 1, "one");
    };
    CHECK_THROWS_AS(fixture.empty.owner().transact(body), db::in_doubt);
    CHECK(runs == 1);
}

} // namespace coursegate::db::tests
