// Dumps of real databases. Beside the broker's tests, because a program of its own for one test takes longer to build than to run.
#include "storage/dump.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <sstream>

using namespace coursegate;

namespace {

base::keyring make_keyring(char c)
{
    return base::keyring{base::secret{base::to_base64(std::string(32, c))}};
}

std::string dump_to_string(db::session& owner)
{
    std::ostringstream out;
    ctl::write_dump(owner, out);
    return out.str();
}

std::int64_t load_from_string(
    db::session& owner, const std::string& dump, const base::keyring& keys, bool replaces)
{
    ctl::load_options options;
    options.open = [&] { return std::make_unique<std::istringstream>(dump); };
    options.replaces = replaces;
    return ctl::load_dump(owner, keys, options);
}

// Without one table, and with other definitions than ours.
std::vector<db::migration> earlier_migrations()
{
    auto out = slices::migrations();
    std::erase_if(out, [](const auto& m) { return m.is_repeatable(); });
    REQUIRE(std::erase_if(out,
                [](const auto& m) { return m.schema == "posts" && m.name.ends_with("_clicks.sql"); }) == 1);
    out.push_back({"posts", "sql/010_former.sql", "create or replace view former as select 1"});
    return out;
}

} // namespace

TEST_CASE("a dump from an earlier version is restored byte for byte, and migrates to this version",
    "[slow][with-all]")
{
    const auto keys = make_keyring('k');
    testkit::database old(/*migrated=*/false);
    db::migrate(old.owner(), earlier_migrations());
    const auto ciphertext = base::to_hex(
        keys.encrypt({"accounts.second_factors", "secret_ciphertext", "x"}, base::secret{"123456789"}));
    old.owner().transact([&](db::transaction& tx) {
        tx.exec_script(R"(
            insert into accounts.users (id, email, first_name, created_at) values
              ('018f3c6e-7a1b-7c22-9d1e-0a4b5c6d7e8f', 'anna@example.org', E'Анна "\\"\n', '2026-01-02 03:04:05.678901+00');
            insert into accounts.event_log (xid, event_id, event, type)
              select (pg_current_xact_id()::text::bigint + 1000)::text::xid8, gen_random_uuid(), '{"b": [1.50, null], "a": "\n"}', 'x'
              from generate_series(1, 3);
            insert into accounts.audit_log (actor, action, target, request_id) values ('anna', 'x', 'course/5/x', '');
            select nextval('catalog.map_versions'))");
        tx.exec_script("insert into accounts.second_factors (user_id, secret_ciphertext) select id, '\\x" +
                       ciphertext + "' from accounts.users");
    });
    const auto dump = dump_to_string(old.owner());

    testkit::database fresh;
    auto& owner = fresh.owner();
    CHECK_THROWS_WITH(
        load_from_string(owner, dump, make_keyring('x'), /*replaces=*/false), Catch::Contains("SECRET_KEY"));
    owner.execute_plain(
        "insert into accounts.users (id, email) values (gen_random_uuid(), 'boris@example.org')");
    CHECK_THROWS_WITH(load_from_string(owner, dump, keys, /*replaces=*/false), Catch::Contains("1 users"));
    CHECK_THROWS_WITH(load_from_string(owner, dump.substr(0, dump.size() - 20), keys, /*replaces=*/true),
        Catch::Contains("corrupt"));
    CHECK(fresh.query_number("select count(*) from accounts.users where email = 'boris@example.org'") == 1);

    load_from_string(owner, dump, keys, /*replaces=*/true);
    CHECK(dump_to_string(owner) == dump);
    // Restored events are visible to log readers, and new events come after them. Readers wait for older open
    // transactions (xmin), possibly another test's on this server, so the ids must be below the server's latest.
    CHECK(
        fresh.query_number(
            "select count(*) from accounts.event_log where xid < pg_snapshot_xmax(pg_current_snapshot())") ==
        3);
    owner.execute_plain(
        "insert into accounts.event_log (event_id, event, type) values (gen_random_uuid(), '{}', 'x')");
    CHECK(fresh.query_number("select max(seq) from accounts.event_log") == 4);

    db::migrate(owner, slices::migrations());
    CHECK(fresh.query_number("select count(*) from accounts.users where email = 'anna@example.org'") == 1);
}

TEST_CASE("a dump has the database's modules whatever MODULES says, and loads only where they are enabled",
    "[modules]")
{
    const slices::scoped_modules installed{slices::module_set{"guest-list"}};
    testkit::database database(/*migrated=*/false);
    db::migrate(database.owner(), slices::migrations());
    database.sql(
        "insert into guests.guests (guest_id, course_id, email) values (gen_random_uuid(), 5, 'a@example.org')");

    const slices::scoped_modules none{slices::module_set{}};
    const auto dump = dump_to_string(database.owner());
    CHECK_THROWS_WITH(load_from_string(database.owner(), dump, make_keyring('k'), /*replaces=*/true),
        Catch::Contains("modules enable guest-list"));

    const slices::scoped_modules more{slices::module_set{"guest-list", "monitor"}};
    load_from_string(database.owner(), dump, make_keyring('k'), /*replaces=*/true);
    db::migrate(database.owner(), slices::migrations());
    CHECK(database.query_number("select count(*) from guests.guests") == 1);
    CHECK(database.query_number("select count(*) from monitor.outages") == 0);
}

TEST_CASE("a dump that was written with an edited migration is rejected", "[with-guest-list]")
{
    testkit::database database;
    database.sql("update guests.schema_migrations set sha256 = 'other' where name = '0000_messaging.sql'");
    const auto dump = dump_to_string(database.owner());
    CHECK_THROWS_WITH(load_from_string(database.owner(), dump, make_keyring('k'), /*replaces=*/true),
        Catch::Contains("guests/0000_messaging.sql in the dump differs"));
}
