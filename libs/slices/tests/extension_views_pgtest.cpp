#include "coursegate/slices/extension_views.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <future>

using namespace coursegate;

namespace {

const std::vector<slices::extension> shop_alone{{"shop", "shop.v_sold"}};
const std::vector<slices::extension> both{{"raffle", "raffles.v_invited"}, {"shop", "shop.v_sold"}};

// Two slices that say who may see what.
struct extension_fixture
{
    testkit::database data;

    extension_fixture()
    {
        run_sql(R"(
    create schema shop; create schema raffles;
    create table shop.orders (buyer uuid, course int);
    insert into shop.orders values ('00000000-0000-0000-0000-00000000000a', 5);
    create view shop.v_sold as select buyer as user_id, course as course_id, null::int as lesson_id, now() as since,
      null::timestamptz as until, 'order 7' as source, 'purchase' as cause,
      true as follows_unlock_rules from shop.orders;
    create view raffles.v_invited as select user_id, 6 as course_id, 61 as lesson_id, since, until, source, cause,
      false as follows_unlock_rules from shop.v_sold;
    create view shop.v_for_buyers as select 5 as course_id, now() as since, '/shop?course=5' as path,
      '{51}'::bigint[] as free_lessons)");
    }

    void run_sql(const std::string& sql)
    {
        data.owner().transact([&](db::transaction& tx) { tx.exec_script(sql); });
    }
    void rebuild_view(const std::vector<slices::extension>& all)
    {
        slices::rebuild_extension_view(data.owner(), "access.v_entitlements", all);
    }

    std::string all_rows(db::session& reader)
    {
        static constexpr db::statement rows{"test.rows",
            "select coalesce(string_agg(concat_ws(' ', slice, course_id, lesson_id, source, cause, case when follows_unlock_rules then 'by rule' end), ', ' order by slice), '')"
            " as rows from access.v_entitlements"};
        return reader.transact(
            [](db::transaction& tx) { return db::get<std::string>(tx.exec(rows)[0], "rows"); });
    }
};

} // namespace

TEST_CASE("an extension view is the union of the slices' views, with their names, as slices come and go")
{
    extension_fixture fixture;
    fixture.rebuild_view({});
    CHECK(fixture.all_rows(fixture.data.owner()).empty());
    fixture.rebuild_view(shop_alone);
    CHECK(fixture.all_rows(fixture.data.owner()) == "shop 5 order 7 purchase by rule");
    fixture.rebuild_view(both);
    CHECK(fixture.all_rows(fixture.data.owner()) ==
          "raffle 6 61 order 7 purchase, shop 5 order 7 purchase by rule");
    fixture.rebuild_view(shop_alone);
    fixture.run_sql("drop schema raffles cascade");
    CHECK(fixture.all_rows(fixture.data.owner()) == "shop 5 order 7 purchase by rule");
    fixture.rebuild_view({});
    CHECK(fixture.all_rows(fixture.data.owner()).empty());
}

TEST_CASE("boomstream-grant can read the union, but not the views behind it")
{
    extension_fixture fixture;
    fixture.rebuild_view(both);
    db::session me(fixture.data.settings_as("boomstream-grant"));
    CHECK(fixture.all_rows(me) == "raffle 6 61 order 7 purchase, shop 5 order 7 purchase by rule");
    for (const std::string behind : {"shop.v_sold", "shop.orders", "raffles.v_invited"})
        CHECK_THROWS_AS(me.transact([&](db::transaction& tx) { tx.exec_script("select from " + behind); }),
            pqxx::insufficient_privilege);
}

TEST_CASE("courses for buyers only are those that some slice names, as long as it is there")
{
    extension_fixture fixture;
    static constexpr db::statement paths{"test.paths",
        "select coalesce(string_agg(slice || path || free_lessons::text, ' '), '') as paths from access.v_reserved_courses"};
    const auto all = [&](const std::vector<slices::extension>& reserving) {
        slices::rebuild_extension_view(fixture.data.owner(), "access.v_reserved_courses", reserving);
        db::session me(fixture.data.settings_as("boomstream-grant"));
        return me.transact(
            [](db::transaction& tx) { return db::get<std::string>(tx.exec(paths)[0], "paths"); });
    };
    CHECK(all({{"shop", "shop.v_for_buyers"}}) == "shop/shop?course=5{51}");
    CHECK(all({}).empty());
}

TEST_CASE("a view that lacks a column is named, and the union stays as it was")
{
    extension_fixture fixture;
    fixture.rebuild_view(shop_alone);
    fixture.run_sql("create view raffles.v_half as select user_id, course_id from shop.v_sold");
    CHECK_THROWS_WITH(fixture.rebuild_view({{"raffle", "raffles.v_half"}}),
        Catch::Contains("services/raffle/slice.json") &&
            Catch::Contains("lesson_id, since, until, source, cause, follows_unlock_rules"));
    CHECK_THROWS_WITH(
        fixture.rebuild_view({{"raffle", "raffles.v_none"}}), Catch::Contains("raffles.v_none"));
    CHECK(fixture.all_rows(fixture.data.owner()) == "shop 5 order 7 purchase by rule");
}

TEST_CASE("rebuilding the union waits for a long reader without blocking other readers")
{
    extension_fixture fixture;
    fixture.rebuild_view(shop_alone);
    db::session slow(fixture.data.settings_as("boomstream-grant"));
    std::future<void> joined;
    slow.transact([&](db::transaction& tx) {
        tx.exec_script("select from access.v_entitlements");
        fixture.rebuild_view(shop_alone); // nothing to do, nobody to wait for
        joined = std::async(std::launch::async, [&] { fixture.rebuild_view(both); });
        db::session other(fixture.data.settings_as("boomstream-grant"));
        const auto begun = std::chrono::steady_clock::now();
        for (int i = 0; i < 50; ++i)
            CHECK(fixture.all_rows(other) == "shop 5 order 7 purchase by rule");
        CHECK(std::chrono::steady_clock::now() - begun < std::chrono::seconds(10));
    });
    joined.get();
    CHECK(fixture.all_rows(fixture.data.owner()).starts_with("raffle"));
}
