#include "coursegate/testkit/database.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <catch2/catch.hpp>

#include <atomic>
#include <thread>

using namespace coursegate;

namespace {

std::int64_t query_number(db::session& session, const std::string& sql)
{
    return session.transact([&](db::transaction& tx) {
        return db::get<std::int64_t>(tx.exec(db::statement{"test.n", sql, db::plan_each_call})[0], "n");
    });
}

} // namespace

TEST_CASE("each test has a database of its own, with the core's schemas and roles")
{
    testkit::database one, two;
    CHECK(one.url() != two.url());
    const auto& slice = slices::enabled_slices().front();
    db::session first(one.settings_as(slice.service)), second(two.settings_as(slice.service));
    first.transact([](db::transaction& tx) {
        tx.exec_script("insert into inbox (handler, message_id) values ('h', 'm')");
    });
    CHECK(query_number(first, "select count(*) as n from inbox") == 1);
    CHECK(query_number(second, "select count(*) as n from inbox") == 0);
    CHECK(query_number(one.owner(), "select count(*) as n from " + slice.schemas.front() + ".inbox") == 1);
}

TEST_CASE("an empty database is empty, and a database goes with its object")
{
    std::string name;
    {
        testkit::database empty(/*migrated=*/false);
        name = empty.url().substr(empty.url().rfind('/') + 1);
        CHECK(query_number(
                  empty.owner(), "select count(*) as n from pg_namespace where nspname = 'learning'") == 0);
        CHECK(query_number(empty.owner(),
                  "select count(*) as n from pg_database where datname = '" + name + "'") == 1);
    }
    testkit::database other(/*migrated=*/false);
    CHECK(query_number(
              other.owner(), "select count(*) as n from pg_database where datname = '" + name + "'") == 0);
}

TEST_CASE("databases can be made by several threads and programs at once")
{
    std::atomic<int> created{0};
    std::vector<std::thread> all;
    for (int i = 0; i < 4; ++i)
        all.emplace_back([&] {
            testkit::database database;
            created += query_number(
                           database.owner(), "select count(*) as n from pg_namespace where nspname = '" +
                                                 slices::enabled_slices().front().schemas.front() + "'") == 1;
        });
    for (auto& t : all)
        t.join();
    CHECK(created == 4);
}

TEST_CASE("a case has the core, the modules of its tags, and what they require", "[with-box-office]")
{
    CHECK(slices::enabled_modules() == slices::module_set{"billing", "box-office"});
    testkit::database data;
    CHECK(data.query_value("select to_regnamespace('tickets')") == "tickets");
    CHECK(data.query_value("select to_regnamespace('rewards')") == "(none)");
}

namespace {

testkit::test_schema schema_with_notes()
{
    return {"create table notes (id int generated always as identity primary key, body text);"
            "create table replies (note int references notes); insert into notes (body) values ('seed')"};
}

} // namespace

TEST_CASE("a reused database has no row, number, lock or session of the test before")
{
    std::optional<testkit::database> data(schema_with_notes());
    const auto url = data->url();
    for (int round = 0; round < 2; ++round) {
        db::session forgotten(data->settings_as("web-gateway"));
        forgotten.execute_plain("begin; insert into inbox (handler, message_id) values ('h', 'm')");
        CHECK(data->query_number("insert into notes default values returning id") == 2);
        data->sql(
            "update notes set body = 'edited'; insert into replies values (1); select pg_advisory_lock(1)");
        data->sql("analyze pg_database"); // as autovacuum does

        data.emplace(schema_with_notes());
        CHECK(data->url() == url);
        CHECK(data->query_value("select string_agg(id || body, ',') from notes") == "1seed");
        CHECK(data->query_number("select pg_relation_size('replies')") == 0);
        CHECK(
            data->query_number(
                "select count(*) from pg_locks where locktype = 'advisory' and pid = pg_backend_pid()") == 0);
        CHECK_THROWS(forgotten.execute_plain("commit"));
        CHECK_THROWS_AS(data->sql("insert into replies values (7)"), db::constraint_violation);
    }
}

TEST_CASE("a database is not reused after a change that deleting rows does not undo")
{
    const std::string change = GENERATE(as<std::string>(), "create table more ()", "drop table replies",
        "alter table notes alter body set not null", "grant select on notes to public", "analyze notes",
        "set time zone 'Asia/Tokyo'", "insert into replies select 1 from generate_series(1, 10000)",
        "do $$ begin execute format('alter database %I set work_mem = 64', current_database()); end $$");
    INFO(change);
    std::optional<testkit::database> data(schema_with_notes());
    const auto url = data->url();
    data->sql(change);
    data.emplace(schema_with_notes());
    CHECK(data->url() != url);
}
