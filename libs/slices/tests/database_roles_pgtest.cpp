// Logs in as each daemon's role and tries what it may and what it may not, over every relation there is.
#include "coursegate/base/encoding.hpp"
#include "coursegate/db/migrations.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/slices.hpp"
#include "coursegate/testkit/database.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <future>

using namespace coursegate;

namespace {

struct relation
{
    std::string schema, name, kind;
    std::string qualified_name() const { return schema + "." + name; }
};

std::vector<relation> relations(db::session& owner)
{
    constexpr db::statement all{"test.all", R"(
    select n.nspname as schema, c.relname as name, c.relkind as kind from pg_class c join pg_namespace n
      on n.oid = c.relnamespace
    where n.nspname !~ '^pg_' and n.nspname <> 'information_schema' and c.relkind in ('r', 'p', 'v', 'm', 'S')
    order by 1, 2)"};
    return owner.transact([&](db::transaction& tx) {
        std::vector<relation> out;
        for (const auto& row : tx.exec(all))
            out.push_back({db::get<std::string>(row, "schema"), db::get<std::string>(row, "name"),
                db::get<std::string>(row, "kind")});
        return out;
    });
}

// Runs one statement and rolls it back. "" when it got past the rights (whatever it then met), else the
// refusal.
std::string permission_error(db::session& session, const std::string& sql)
{
    struct undo
    {};
    try {
        session.transact([&](db::transaction& tx) {
            tx.exec_script(sql);
            throw undo{};
        });
    }
    catch (const undo&) {
        return {};
    }
    catch (const pqxx::insufficient_privilege& e) {
        return e.what();
    }
    catch (const pqxx::sql_error& e) {
        // A view that can't be written at all says so before it looks at rights.
        return e.sqlstate() == "55000" ? e.what() : "";
    }
    catch (const db::constraint_violation&) {
        return {};
    }
    return {};
}

bool contains(const std::vector<std::string>& all, const std::string& value)
{
    return std::find(all.begin(), all.end(), value) != all.end();
}

// A role of this test's own: roles belong to the server, and other tests run beside this one.
struct own_role
{
    explicit own_role(testkit::database& database)
        : data(database), name("test_role_" + base::to_hex(base::random_bytes(6)))
    {}
    ~own_role()
    {
        try {
            data.owner().transact([&](db::transaction& tx) {
                tx.exec_script("drop owned by " + name + "; drop role " + name);
            });
        }
        catch (const std::exception&) {
            // It was never created.
        }
    }

    db::settings login(const std::string& password) const
    {
        db::settings settings;
        const auto url = data.url();
        const auto host = url.substr(url.find('@'));
        settings.url = base::secret("postgresql://" + name + ":" + base::percent_encode(password) + host);
        return settings;
    }

    testkit::database& data;
    std::string name;
};

} // namespace

TEST_CASE("every migration of the build applies to an empty database, and again changes nothing")
{
    testkit::database empty(/*migrated=*/false);
    for (const auto& a : db::migrate(empty.owner(), slices::migrations()))
        CHECK_FALSE(a.already_applied);
    for (const auto& a : db::migrate(empty.owner(), slices::migrations()))
        CHECK(a.already_applied);
}

TEST_CASE("each role can do its own work and is denied everything else", "[slow]")
{
    testkit::database data;
    const auto all = relations(data.owner());
    REQUIRE_FALSE(all.empty());

    for (const auto& slice : slices::all()) {
        INFO("as " << slice.role());
        db::session me(data.settings_as(slice.service));

        for (const auto& view : slice.reads) {
            INFO("declared: " << view);
            CHECK(std::any_of(all.begin(), all.end(),
                [&](const relation& r) { return r.qualified_name() == view && r.kind != "r"; }));
        }

        for (const auto& object : all) {
            INFO(object.qualified_name());
            const bool own = contains(slice.schemas, object.schema);
            const auto may = [&](const std::string& sql) { return permission_error(me, sql).empty(); };
            if (object.kind == "S") {
                CHECK(may("select nextval('" + object.qualified_name() + "')") == own);
                CHECK_FALSE(may("select setval('" + object.qualified_name() + "', 1)"));
                continue;
            }
            const bool is_table = object.kind == "r" || object.kind == "p";
            const bool writes = own && is_table && object.name != "schema_migrations";
            CHECK(may("select 1 from " + object.qualified_name() + " limit 0") ==
                  (own || contains(slice.reads, object.qualified_name())));
            const bool changes = writes && !contains(slice.append_only, object.qualified_name());
            CHECK(may("delete from " + object.qualified_name() + " where false") == changes);
            if (is_table)
                CHECK(
                    may("do $$ begin execute (select format('update %s set %I = %I where false', '" +
                        object.qualified_name() +
                        "', attname, attname) from pg_attribute where attrelid = '" +
                        object.qualified_name() +
                        "'::regclass and attnum > 0 and attgenerated = '' and attidentity = '' and not attisdropped"
                        " limit 1); end $$") == changes);
            CHECK(may("insert into " + object.qualified_name() + " default values") == writes);
            if (is_table) {
                CHECK_FALSE(may("truncate " + object.qualified_name()));
                CHECK_FALSE(may("alter table " + object.qualified_name() + " add column mine int"));
                CHECK_FALSE(may("drop table " + object.qualified_name()));
                CHECK_FALSE(may("create index on " + object.qualified_name() + " ((1))"));
                // GRANT without the right to is only a warning: what counts is that nothing was given.
                CHECK_FALSE(may("grant select on " + object.qualified_name() +
                                " to public; do $$ begin if not exists (select from pg_class c,"
                                " aclexplode(c.relacl) a where c.oid = '" +
                                object.qualified_name() +
                                "'::regclass and a.grantee = 0)"
                                " then raise insufficient_privilege; end if; end $$"));
            }
        }

        std::vector<std::string> schemas{"public"};
        for (const auto& other : slices::all())
            schemas.insert(schemas.end(), other.schemas.begin(), other.schemas.end());
        for (const auto& schema : schemas) {
            INFO(schema);
            CHECK_FALSE(permission_error(me, "create table " + schema + ".mine (id int)").empty());
            CHECK_FALSE(permission_error(me, "create view " + schema + ".mine as select 1").empty());
            CHECK_FALSE(permission_error(
                me, "create function " + schema + ".mine() returns int language sql as 'select 1'")
                    .empty());
        }
        CHECK_FALSE(permission_error(me, "create schema mine").empty());
        CHECK_FALSE(permission_error(me, "create temporary table mine (id int)").empty());
        CHECK_FALSE(permission_error(me, "create role mine").empty());
        CHECK_FALSE(permission_error(me, "set role pg_read_all_data").empty());
        CHECK_FALSE(permission_error(me, "select pg_read_file('/etc/passwd')").empty());
        CHECK_FALSE(permission_error(me, "select * from pg_authid").empty());
        CHECK_FALSE(permission_error(me, "copy (select 1) to program 'true'").empty());
        for (const auto& other : slices::all())
            if (&other != &slice)
                CHECK_FALSE(permission_error(me, "set role " + other.role()).empty());
    }
}

TEST_CASE("append-only tables are declared, and only the data of deleted accounts can be erased")
{
    testkit::database data;
    const std::string ann = "00000000-0000-0000-0000-00000000000a";
    data.owner().transact([&](db::transaction& tx) {
        tx.exec_script("insert into accounts.users (id, email) values ('" + ann +
                       "', 'ann@example.org');"
                       "insert into accounts.audit_log (actor, action, target, reason, request_id)"
                       " values ('admin-token', 'user.create', 'user/" +
                       ann + "', 'asked by mail', 'r')");
    });
    const auto audit_reason = [&] {
        constexpr db::statement statement{
            "test.s", "select coalesce(reason, 'forgotten') as reason from accounts.audit_log"};
        return data.owner().transact(
            [&](db::transaction& tx) { return db::get<std::string>(tx.exec(statement)[0], "reason"); });
    };
    const auto forget = "select accounts.erase_user_from_audit_log('" + ann + "')";
    for (const auto& s : slices::all()) {
        db::session me(data.settings_as(s.service));
        CHECK(permission_error(me, forget).empty() == (s.service == "web-gateway"));
    }
    db::session gateway(data.settings_as("web-gateway"));
    gateway.transact([&](db::transaction& tx) { tx.exec_script(forget); });
    CHECK(audit_reason() == "asked by mail");
    gateway.transact([&](db::transaction& tx) {
        tx.exec_script("update accounts.users set deleted_at = now();" + forget);
    });
    CHECK(audit_reason() == "forgotten");
}

TEST_CASE("a role writes its own outbox, inbox and leases by their plain names")
{
    testkit::database data;
    for (const auto& s : slices::all()) {
        INFO(s.service);
        db::session me(data.settings_as(s.service));
        me.transact([](db::transaction& tx) {
            tx.exec_script(R"(
    insert into outbox (message_id, type, routing_key, body) values (gen_random_uuid(), 't', 't.v1', '{}');
    insert into inbox (handler, message_id) values ('h', 'm');
    insert into leases (name, holder, term, held_until) values ('n', 'h', 1, now()))");
        });
    }
}

TEST_CASE("roles carry limits of their own, so that no daemon holds a snapshot for long")
{
    testkit::database data;
    constexpr db::statement settings{
        "test.settings", "select array_to_string(rolconfig, ' ') as config from pg_roles where rolname = $1"};
    for (const auto& s : slices::all()) {
        const auto config = data.owner().transact([&](db::transaction& tx) {
            return db::get<std::string>(tx.exec(settings, s.role())[0], "config");
        });
        CHECK(config.contains("statement_timeout=60s"));
        CHECK(config.contains("idle_in_transaction_session_timeout=60s"));
    }
}

TEST_CASE("applying roles again revokes undeclared privileges and keeps declared ones")
{
    testkit::database data;
    own_role role(data);
    const auto& s = slices::all().front();
    const auto own = s.schemas.front();
    const std::vector<slices::role_setting> wanted{{s.service, role.name, "first"}};
    slices::apply_roles(data.owner(), wanted);
    slices::apply_roles(data.owner(), wanted);

    data.owner().transact([&](db::transaction& tx) {
        tx.exec_script(R"(
    create schema foreign_things; create table foreign_things.secrets (id int, other int);
    create sequence foreign_things.numbers;
    grant usage, create on schema foreign_things, public to )" +
                       role.name +
                       ";"
                       "grant select (id) on foreign_things.secrets to " +
                       role.name +
                       ";"
                       "grant all on sequence foreign_things.numbers to " +
                       role.name +
                       ";"
                       "grant truncate, trigger on " +
                       own + ".outbox to " + role.name +
                       ";"
                       "grant temporary on database " +
                       data.url().substr(data.url().rfind('/') + 1) + " to " + role.name +
                       ";"
                       "grant pg_read_all_data to " +
                       role.name +
                       ";"
                       "grant create on schema public to public");
    });
    {
        db::session me(role.login("first"));
        CHECK(permission_error(me, "select id from foreign_things.secrets").empty());
        CHECK(permission_error(me, "create temporary table t (id int)").empty());
    }
    slices::apply_roles(data.owner(), wanted);
    db::session me(role.login("first"));
    CHECK_FALSE(permission_error(me, "select id from foreign_things.secrets").empty());
    CHECK_FALSE(permission_error(me, "select nextval('foreign_things.numbers')").empty());
    CHECK_FALSE(permission_error(me, "create table foreign_things.mine (id int)").empty());
    CHECK_FALSE(permission_error(me, "create table public.mine (id int)").empty());
    CHECK_FALSE(permission_error(me, "create temporary table t (id int)").empty());
    CHECK_FALSE(permission_error(me, "truncate " + own + ".outbox").empty());
    CHECK(permission_error(me, "delete from " + own + ".outbox").empty());
}

TEST_CASE("two databases of one server give the same role its rights at the same time", "[slow]")
{
    testkit::database here;
    own_role role(here);
    // Gone before the role, which could not be dropped while it has rights there.
    testkit::database other_database;
    const auto& slice = slices::all().front();
    const auto apply_often = [&](testkit::database& database) {
        for (int i = 0; i < 20; ++i)
            slices::apply_roles(database.owner(), {{slice.service, role.name, "first"}});
    };
    auto other = std::async(std::launch::async, [&] { apply_often(other_database); });
    CHECK_NOTHROW(apply_often(here));
    CHECK_NOTHROW(other.get());

    constexpr db::statement may_use{"test.may_use", "select has_schema_privilege($1, $2, 'usage') as may"};
    for (auto* const d : {&here, &other_database})
        CHECK(d->owner().transact([&](db::transaction& tx) {
            return db::get<bool>(tx.exec(may_use, role.name, slice.schemas.front())[0], "may");
        }));
}

TEST_CASE("passwords of any characters work, and an empty one leaves the old")
{
    testkit::database data;
    own_role role(data);
    const auto& slice = slices::all().front();
    const std::vector<std::string> passwords{
        "it's \\ a \"pass\" $1 -- ; $$ E'x'", "пароль ' \\ 密", "x'; drop table users; --"};
    for (const auto& password : passwords) {
        INFO(password);
        slices::apply_roles(data.owner(), {{slice.service, role.name, password}});
        CHECK_NOTHROW(db::session(role.login(password)));
    }
    slices::apply_roles(data.owner(), {{slice.service, role.name, ""}});
    CHECK_NOTHROW(db::session(role.login(passwords.back())));
    CHECK_THROWS_AS(db::session(role.login("wrong")), db::unavailable);
}

TEST_CASE("a role that may do more than a daemon's is rejected")
{
    testkit::database data;
    own_role role(data);
    const auto& slice = slices::all().front();
    data.owner().transact(
        [&](db::transaction& tx) { tx.exec_script("create role " + role.name + " login createrole"); });
    CHECK_THROWS_AS(slices::apply_roles(data.owner(), {{slice.service, role.name, "x"}}), std::runtime_error);

    constexpr db::statement me{"test.me", "select current_user as me"};
    const auto owner = data.owner().transact(
        [&](db::transaction& tx) { return db::get<std::string>(tx.exec(me)[0], "me"); });
    CHECK_THROWS_AS(slices::apply_roles(data.owner(), {{slice.service, owner, ""}}), std::runtime_error);
}
