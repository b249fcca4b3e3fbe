#include "coursegate/slices/installed_modules.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <future>

using namespace coursegate;

namespace {

constexpr auto add_seller =
    "insert into billing.sellers (seller_id, name) values (gen_random_uuid(), 'Anna')";

// What `coursegate-ctl migrate` does to the database.
void migrate_to(testkit::database& data, const slices::module_set& modules)
{
    const slices::scoped_modules chosen(modules);
    slices::remove_disabled_modules(data.owner());
    db::migrate(data.owner(), slices::migrations());
    slices::rebuild_extension_views(data.owner());
}

slices::module_set installed_in(testkit::database& data)
{
    return data.owner().transact([](db::transaction& tx) { return slices::installed_modules(tx); });
}

std::string hash_of_views(testkit::database& data)
{
    return data.query_value(R"(
    select md5(string_agg(viewname || definition, '' order by schemaname, viewname)) from pg_views
    where schemaname not in ('pg_catalog', 'information_schema'))");
}

} // namespace

TEST_CASE("each module can be added to the core with only what it requires, and leaves no trace", "[slow]")
{
    const slices::scoped_modules core_only(slices::module_set{});
    testkit::database data;
    const auto before = hash_of_views(data);
    for (const auto& module_name : slices::all_modules()) {
        INFO(module_name);
        const auto modules = slices::with_required({module_name});
        migrate_to(data, modules);
        CHECK(installed_in(data) == modules);
        for (const auto& slice : slices::slices_for(modules)) {
            for (const auto& view : slice.reads)
                CHECK_NOTHROW(data.sql("select * from " + view));
            for (const auto& point : slice.extension_points)
                CHECK_NOTHROW(data.sql("select * from " + point.view));
        }
    }
    migrate_to(data, {});
    CHECK(installed_in(data).empty());
    CHECK(hash_of_views(data) == before);
}

TEST_CASE("a module that holds data is not removed, and nothing else changes")
{
    testkit::database data;
    data.sql(add_seller);
    const auto before = hash_of_views(data);
    const slices::scoped_modules core_only(slices::module_set{});
    CHECK_THROWS_WITH(slices::remove_disabled_modules(data.owner()),
        Catch::StartsWith("billing cannot be disabled, because it contains data (billing.sellers)."));
    CHECK_THROWS_WITH(slices::rebuild_extension_views(data.owner()), Catch::Contains("MODULES omits it"));
    CHECK(installed_in(data) == slices::all_modules());
    CHECK(hash_of_views(data) == before);
}

TEST_CASE("a row that is committed during the removal of its module is not lost")
{
    testkit::database data;
    db::session daemon(data.settings_as("billing"));
    static constexpr db::statement waiting{"test.waiting", R"(
    select from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid)))"};
    std::future<void> removal;
    daemon.transact([&](db::transaction& tx) {
        tx.exec_script(add_seller);
        removal = std::async(std::launch::async, [&] { migrate_to(data, {}); });
        while (tx.exec(waiting).empty())
            REQUIRE(removal.wait_for(std::chrono::milliseconds(20)) == std::future_status::timeout);
    });
    CHECK_THROWS_WITH(removal.get(), Catch::Contains("billing.sellers"));
    CHECK(data.query_number("select count(*) from billing.sellers") == 1);
}

TEST_CASE("the role of a removed module loses its rights, and the other roles keep theirs")
{
    testkit::database data;
    migrate_to(data, {"billing"});
    const auto rights_of = [&](const std::string& service) {
        return data.query_value("select concat(has_database_privilege(r, current_database(), 'connect'),"
                                " has_table_privilege(r, 'accounts.v_emails', 'select')) from cast('" +
                                slices::find(service).role() + "' as name) r");
    };
    CHECK(rights_of("guest-list") == "ff");
    CHECK(rights_of("billing") == "tt");
}

TEST_CASE("a module with empty tables stays while another module's rows rely on it")
{
    testkit::database data;
    data.sql(R"(
    insert into tickets.shows (show_id, course_id, title, starts_at, ends_at, time_zone, is_online, is_live, state)
    values (gen_random_uuid(), 5, 'Talk', now(), now() + interval '1 hour', 'UTC', true, true, 'announced'))");
    CHECK_THROWS_WITH(
        migrate_to(data, {"billing", "box-office"}), Catch::Contains("stage.announced_live_shows"));
}

TEST_CASE("a module whose installation was interrupted can be removed")
{
    const slices::scoped_modules core_only(slices::module_set{});
    testkit::database data;
    {
        const slices::scoped_modules chosen(slices::with_required({"stage"}));
        auto begun = slices::migrations();
        std::erase_if(begun, [](const db::migration& m) {
            return m.schema == "stage" || (m.schema == "tickets" && m.is_repeatable());
        });
        db::migrate(data.owner(), begun);
    }
    CHECK(slices::remove_disabled_modules(data.owner()) == slices::module_set{"billing", "box-office"});
    CHECK(installed_in(data).empty());
}

TEST_CASE("modules can be removed after the first migration was interrupted")
{
    testkit::database empty(/*migrated=*/false);
    auto begun = slices::migrations();
    std::erase_if(begun, [](const db::migration& m) { return m.is_repeatable(); });
    db::migrate(empty.owner(), begun);
    const slices::scoped_modules core_only(slices::module_set{});
    CHECK(slices::remove_disabled_modules(empty.owner()).contains("billing"));
}
