// The next release may add columns, edit functions and extend extension points, on top of the real schema.
#include "../src/union_view.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

using namespace coursegate;

namespace {

constexpr auto add_a_column_to_each_table = R"(
    do $$ declare t text; begin
      for t in select tablename from pg_tables where schemaname = current_schema and tablename <> 'schema_migrations' loop
        execute format('alter table %I add %I int', t, t || '_added');
      end loop;
    end $$)";

constexpr auto select_definitions = R"(
    select string_agg(name || ' ' || md5(definition), E'\n' order by name) from (
      select schemaname || '.' || viewname, definition from pg_views where schemaname !~ '^(pg_|information_)'
      union all select oid::regprocedure::text, pg_get_functiondef(oid) from pg_proc
        where pronamespace::regnamespace::text !~ '^(pg_|information_|public)'
      union all select tgrelid::regclass || tgname::text, pg_get_triggerdef(oid) from pg_trigger where not tgisinternal
    ) d (name, definition))";

struct next_release
{
    std::vector<db::migration> migrations = slices::migrations();
    std::vector<slices::extension_point> points;

    next_release()
    {
        for (const auto& slice : slices::all()) {
            for (const auto& schema : slice.schemas)
                migrations.insert(std::ranges::find_if(migrations, &db::migration::is_repeatable),
                    {schema, "9000_columns.sql", add_a_column_to_each_table});
            points.insert(points.end(), slice.extension_points.begin(), slice.extension_points.end());
        }
        for (auto& point : points) {
            const auto old = std::ranges::find(
                migrations, slices::extension_point_migration(point).sql, &db::migration::sql);
            point.columns.push_back({point.view.substr(point.view.find('.') + 1) + "_added", "text", true});
            *old = slices::extension_point_migration(point);
        }
        migrations.back().sql +=
            "create or replace function accounts.has_signed_in(person uuid) returns boolean return true;";
    }

    void fill_points(testkit::database& data) const
    {
        data.owner().transact([&](db::transaction& tx) {
            for (const auto& point : points)
                slices::replace_union_view(tx, point, slices::extensions_of(point));
        });
    }
};

} // namespace

TEST_CASE("an upgraded database has the definitions of a fresh one, and its extension points keep their rows",
    "[slow]")
{
    const next_release next;
    testkit::database upgraded, fresh(/*migrated=*/false);
    const auto count_pages = [&] {
        return upgraded.query_number("select count(*) from accounts.v_staff_pages");
    };
    const auto pages = count_pages();
    REQUIRE(pages > 0);
    db::migrate(upgraded.owner(), next.migrations);
    CHECK(count_pages() == pages);
    CHECK(upgraded.query_number("select accounts.has_signed_in(null)::int") == 1);
    next.fill_points(upgraded);
    CHECK(upgraded.query_number(
              "select count(*) from accounts.v_staff_pages where v_staff_pages_added is null") == pages);

    db::migrate(fresh.owner(), next.migrations);
    next.fill_points(fresh);
    CHECK(upgraded.query_value(select_definitions) == fresh.query_value(select_definitions));
}
