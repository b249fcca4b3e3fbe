#include "coursegate/db/rows.hpp"

#include "coursegate/db/bulk_write.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

namespace {

struct pupil
{
    std::int64_t id = 0;
    std::optional<std::string> nickname;
    std::vector<std::int64_t> lessons;
    int no_column = 7;
};
BOOST_DESCRIBE_STRUCT(pupil, (), (id, nickname, lessons))

pqxx::result query_rows(testkit::database& empty, const std::string& name, const std::string& sql)
{
    return empty.owner().transact([&](db::transaction& tx) { return tx.exec(db::statement{name, sql}); });
}

} // namespace

TEST_CASE("a described struct is read by the names of its members")
{
    testkit::database empty{/*migrated=*/false};
    const auto two = query_rows(empty, "test.two",
        "select * from (values ('{3,4}'::bigint[], 'Ann', 1), ('{}', null, 2)) as p(lessons, nickname, id)");
    const auto all = db::read_all<pupil>(two);
    REQUIRE(all.size() == 2);
    CHECK(all[0].nickname == "Ann");
    CHECK(all[0].lessons == std::vector<std::int64_t>{3, 4});
    CHECK(all[1].id == 2);
    CHECK(!all[1].nickname);
    CHECK(all[1].no_column == 7);
    CHECK(db::read_first<pupil>(two)->id == 1);
    CHECK(db::column<int>(two, "id") == std::vector{1, 2});

    const auto none = query_rows(empty, "test.none", "select 1 as id where false");
    CHECK(!db::read_first<pupil>(none));
    CHECK(!db::get_first<int>(none, "id"));

    const auto lacking = query_rows(empty, "test.lacking", "select 1 as id, '{}'::bigint[] as lessons");
    CHECK_THROWS_WITH(db::read_all<pupil>(lacking), Catch::Contains("nickname"));
    const auto null = query_rows(empty, "test.null", "select null as id, '' as nickname, '{}' as lessons");
    CHECK_THROWS_WITH(db::read_all<pupil>(null), Catch::Contains("id"));
}

TEST_CASE("a bulk write gives each statement its rows, in the order of the statements")
{
    static constexpr db::statement select_pupils{"test.select_pupils",
        "select * from jsonb_to_recordset($1) as t (id bigint, nickname text, lessons bigint[])"};
    static constexpr db::statement select_bytes{
        "test.select_bytes", "select * from jsonb_to_recordset($1) as t (bytes bytea)"};
    static constexpr db::statement unused{"test.unused", "select $1::int"};
    const std::string awkward = "\"Аня\", \\ {null}\n", bytes("\0\xff", 2);
    db::bulk_write writes{select_pupils, unused, select_bytes};
    writes.add(select_bytes, {{"bytes", db::bytea_param(bytes)}});
    writes.add(select_pupils, db::record_of(pupil{1, awkward, {3, 4}}));
    writes.add(select_pupils, db::record_of(pupil{2, std::nullopt, {}}));

    testkit::database empty{/*migrated=*/false};
    const auto results = empty.owner().transact(
        [&](db::transaction& tx) { return tx.exec_batch("test.bulk_write", writes.queries()); });
    REQUIRE(results.size() == 2);
    const auto pupils = db::read_all<pupil>(results[0]);
    REQUIRE(pupils.size() == 2);
    CHECK(pupils[0].nickname == awkward);
    CHECK(pupils[0].lessons == std::vector<std::int64_t>{3, 4});
    CHECK(!pupils[1].nickname);
    CHECK(db::get_bytes(results[1][0], "bytes") == bytes);
}
