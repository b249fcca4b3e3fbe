#include "coursegate/db/migrations.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <thread>

using namespace coursegate;

namespace {

std::int64_t query_number(db::session& session, const std::string& sql)
{
    return session.transact([&](db::transaction& tx) {
        return db::get<std::int64_t>(tx.exec(db::statement{"test.n", sql, db::plan_each_call})[0], "n");
    });
}

std::vector<db::migration> two_migrations()
{
    return {{"learning", "0001_create_lessons.sql",
                "create table lessons (id bigint primary key); insert into lessons values (1)"},
        {"learning", "0002_add_title.sql",
            "-- a comment; with a semicolon\nalter table lessons add column title text default 'x;y'"}};
}

} // namespace

TEST_CASE("migrations run once, in order, in their own schema")
{
    testkit::database empty(/*migrated=*/false);
    auto& owner = empty.owner();
    const auto first = db::migrate(owner, two_migrations());
    REQUIRE(first.size() == 2);
    CHECK_FALSE(first[0].already_applied);
    CHECK_FALSE(first[1].already_applied);
    CHECK(query_number(owner, "select count(*) as n from learning.lessons where title = 'x;y'") == 1);
    CHECK(query_number(
              owner, "select count(*) as n from learning.schema_migrations where length(sha256) = 64") == 2);

    const auto second = db::migrate(owner, two_migrations());
    CHECK(second[0].already_applied);
    CHECK(second[1].already_applied);
    CHECK(query_number(owner, "select count(*) as n from learning.lessons") == 1);
}

TEST_CASE("a database that cannot handle Unicode is rejected and left unchanged")
{
    const auto [damage, message] = GENERATE(table<std::string, std::string>({
        {"update pg_database set encoding = pg_char_to_encoding('SQL_ASCII') where datname = current_database()",
            "encoding SQL_ASCII"},
        {"drop collation \"und-x-icu\"", "without ICU"},
    }));
    testkit::database empty(/*migrated=*/false);
    empty.sql(damage);
    db::settings settings;
    settings.url = base::secret(empty.url());
    db::session owner(settings);
    CHECK_THROWS_WITH(db::migrate(owner, two_migrations()), Catch::Contains(message));
    CHECK(empty.query_number("select count(*) from pg_namespace where nspname = 'learning'") == 0);
}

TEST_CASE("a database whose applied migrations differ from the files is rejected and left unchanged")
{
    testkit::database empty(/*migrated=*/false);
    auto& owner = empty.owner();
    db::migrate(owner, two_migrations());

    auto files = two_migrations();
    std::string conflict;
    SECTION("an edited file")
    {
        files[1].sql += " ";
        conflict = "learning/0002_add_title.sql was edited";
    }
    SECTION("a deleted file")
    {
        files.pop_back();
        conflict = "learning/0002_add_title.sql no longer exists";
    }
    // These two would run before the conflict is reached.
    files.insert(files.begin(), {"learning", "0000_notes.sql", "create table notes (id int)"});
    files.insert(files.begin(), {"access", "0001_notes.sql", "create table notes (id int)"});

    const auto state = db::compare_migrations(owner, files);
    CHECK(state.conflicts == std::vector{conflict});
    CHECK(state.pending == std::vector<std::string>{"access/0001_notes.sql", "learning/0000_notes.sql"});
    CHECK_THROWS_WITH(db::migrate(owner, files), Catch::Contains(conflict));
    CHECK_THROWS_WITH(
        owner.transact([&](db::transaction& tx) { db::migrate(tx, files); }), Catch::Contains(conflict));
    CHECK(query_number(owner, "select count(*) as n from pg_namespace where nspname = 'access'") == 0);
    CHECK(query_number(owner, "select count(*) as n from pg_class where relname = 'notes'") == 0);
    CHECK(query_number(owner, "select count(*) as n from learning.schema_migrations") == 2);
}

TEST_CASE("a migration that fails leaves nothing of itself and all before it")
{
    testkit::database empty(/*migrated=*/false);
    auto& owner = empty.owner();
    auto all = two_migrations();
    all.push_back({"learning", "0003_break.sql", "create table half (id int); select nonsense"});
    try {
        db::migrate(owner, all);
        FAIL("accepted");
    }
    catch (const std::runtime_error& e) {
        CHECK(std::string(e.what()).contains("0003_break.sql"));
        CHECK(std::string(e.what()).contains("nonsense"));
    }
    CHECK(query_number(owner, "select count(*) as n from learning.schema_migrations") == 2);
    CHECK(query_number(owner, "select count(*) as n from pg_class where relname = 'half'") == 0);

    all[2].sql = "create table half (id int)";
    CHECK_FALSE(db::migrate(owner, all)[2].already_applied);
}

TEST_CASE("a migration waits for a long-running reader of its table, and keeps no other reader waiting")
{
    testkit::database empty(/*migrated=*/false);
    db::migrate(empty.owner(), two_migrations());
    db::settings settings;
    settings.url = base::secret(empty.url());
    db::session dump{settings}, reader{settings};
    const std::string lessons = "select count(*) as n from learning.lessons";
    std::thread update;
    dump.transact([&](db::transaction& tx) {
        tx.exec(db::statement{"test.dump", lessons, db::plan_each_call});
        update = std::thread([&] {
            auto all = two_migrations();
            all.push_back({"learning", "0003_add_part.sql", "alter table lessons add column part int"});
            db::migrate(empty.owner(), all);
        });
        const auto ends_at = std::chrono::steady_clock::now() + std::chrono::seconds(3);
        while (std::chrono::steady_clock::now() < ends_at) {
            const auto began = std::chrono::steady_clock::now();
            CHECK(query_number(reader, lessons) == 1);
            CHECK(std::chrono::steady_clock::now() - began < std::chrono::seconds(2));
        }
    });
    update.join();
    CHECK(query_number(empty.owner(), "select count(part) as n from learning.lessons") == 0);
}

TEST_CASE("several runs at once apply each file once")
{
    testkit::database empty(/*migrated=*/false);
    std::vector<db::migration> all;
    for (int i = 1; i <= 12; ++i)
        all.push_back({"learning", "00" + std::to_string(10 + i) + "_x.sql",
            "create table t" + std::to_string(i) + " (id int)"});
    db::settings options;
    options.url = base::secret(empty.url());
    std::atomic<int> applied{0}, failed{0};
    std::vector<std::thread> runs;
    for (int i = 0; i < 4; ++i)
        runs.emplace_back([&] {
            try {
                db::session session(options);
                for (const auto& a : db::migrate(session, all))
                    applied += a.already_applied ? 0 : 1;
            }
            catch (const std::exception& e) {
                ++failed;
            }
        });
    for (auto& t : runs)
        t.join();
    CHECK(failed == 0);
    CHECK(applied == 12);
}

TEST_CASE("a repeatable migration runs again after a change to it or to what it may read")
{
    testkit::database empty(/*migrated=*/false);
    auto all = two_migrations();
    all.push_back({"learning", "sql/010_a.sql", "create or replace view a as select * from lessons"});
    all.push_back({"access", "sql/010_b.sql", "create or replace view b as select * from learning.a"});
    const auto count_applied = [&] {
        return std::ranges::count(db::migrate(empty.owner(), all), false, &db::applied::already_applied);
    };
    CHECK(count_applied() == 4);
    CHECK(count_applied() == 0);
    all[3].sql += " where id > 0";
    CHECK(count_applied() == 1);
    all.insert(
        all.begin() + 2, {"learning", "0003_add_part.sql", "alter table lessons add part int default 7"});
    CHECK(count_applied() == 3);
    CHECK(empty.query_number("select part from access.b") == 7);
    all[4].name = "sql/020_renamed.sql";
    CHECK(count_applied() == 1);
    CHECK(empty.query_number("select count(*) from access.schema_migrations") == 1);
}

TEST_CASE("a database of a newer version keeps its definitions, and gets no migration")
{
    testkit::database empty(/*migrated=*/false);
    auto older = two_migrations();
    older.push_back({"learning", "sql/010_a.sql", "create or replace view a as select 1 as n"});
    auto newer = older;
    newer[2].sql = "create or replace view a as select 2 as n";
    newer.insert(newer.begin() + 2, {"learning", "0003_notes.sql", "create table notes (id int)"});
    db::migrate(empty.owner(), newer);
    empty.sql("update learning.schema_migrations set version = '0.9.0'");
    db::migrate(empty.owner(), newer);
    CHECK(empty.query_number("select count(*) from learning.schema_migrations where version = '0.9.0'") == 0);

    empty.sql("update learning.schema_migrations set version = '100.0.0'");
    db::migrate(empty.owner(), older);
    CHECK(empty.query_number("select n from learning.a") == 2);
    CHECK(db::compare_migrations(empty.owner(), older).newer_version == "100.0.0");
    older.insert(older.begin(), {"shop", "0001_orders.sql", "create table orders (id int)"});
    CHECK_THROWS_WITH(db::migrate(empty.owner(), older), Catch::Contains("only by version 100.0.0"));
}
