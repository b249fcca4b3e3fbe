#include "coursegate/db/migrations.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/schema_changes.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "sql_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>

namespace coursegate::db {

namespace {

// The advisory lock key that serializes all runs against one database. Any constant would do; this is
// "cgmigrat" as a number.
constexpr std::int64_t lock_key = 0x63676d6967726174;

constexpr statement take_advisory_lock{"db.migrations_lock", "select pg_advisory_xact_lock($1)"};
// to_regclass() would use the session's cache, which misses a table that was created while we waited for the lock.
constexpr statement find_table{"db.migrations_table",
    "select exists (select from pg_tables where schemaname = $1 and tablename = 'schema_migrations') as there"};

constexpr statement select_unicode_support{"db.unicode_support", R"(
    select current_setting('server_encoding') as encoding,
      exists (select from pg_collation where collname = 'und-x-icu') as has_icu)"};

// Searches ignore case by the collation "und-x-icu", which works in a database of any locale.
void require_unicode(transaction& tx)
{
    const auto found = tx.exec(select_unicode_support);
    if (const auto encoding = get<std::string>(found[0], "encoding"); encoding != "UTF8")
        throw std::runtime_error(
            fmt::format("the database has the encoding {}, but needs UTF8. Nothing was changed. "
                        "Create it with: create database NAME template template0 encoding 'UTF8' locale 'C'",
                encoding));
    if (!get<bool>(found[0], "has_icu"))
        throw std::runtime_error(
            "this PostgreSQL was built without ICU, which searches need. Nothing was changed");
}

// Statements here contain a schema name, so they can't be constants.
std::string quote_schema(const std::string& schema)
{
    std::string out = "\"";
    for (const char c : schema) {
        if (c == '"')
            out += '"';
        out += c;
    }
    return out + "\"";
}

std::string hash_of(const migration& m)
{
    return base::to_hex(base::sha256(m.sql));
}

// The hashes of the applied migrations, by "schema/name".
std::map<std::string, std::string> applied_hashes(transaction& tx, const std::vector<migration>& all)
{
    std::set<std::string> schemas;
    for (const auto& m : all)
        schemas.insert(m.schema);
    std::map<std::string, std::string> out;
    for (const auto& schema : schemas) {
        const auto table = quote_schema(schema) + ".schema_migrations";
        if (!get<bool>(tx.exec(find_table, schema)[0], "there"))
            continue;
        const auto select = "select name, sha256 from " + table;
        for (const auto& row : tx.exec(statement{"db.migrations_applied", select, db::plan_each_call}))
            out.emplace(schema + "/" + get<std::string>(row, "name"), get<std::string>(row, "sha256"));
    }
    return out;
}

migration_state compare_with_applied(transaction& tx, const std::vector<migration>& all)
{
    auto hashes = applied_hashes(tx, all);
    migration_state out;
    for (const auto& m : all) {
        const auto path = m.schema + "/" + m.name;
        const auto found = hashes.extract(path);
        if (found.empty())
            out.pending.push_back(path);
        else if (found.mapped() != hash_of(m))
            out.conflicts.push_back(path + " was edited");
    }
    for (const auto& [path, hash] : hashes)
        out.conflicts.push_back(path + " no longer exists");
    return out;
}

constexpr int max_tries = 1200; // a second apart: a dump may take long

bool apply_migration(transaction& tx, const migration& m, bool others_work)
{
    const auto schema = quote_schema(m.schema);
    const auto hash = hash_of(m);

    // Building an index takes its time; the lock below may have to wait for another run's.
    tx.exec_script("set local statement_timeout = 0; set local idle_in_transaction_session_timeout = 0");
    tx.exec(take_advisory_lock, lock_key);

    if (!get<bool>(tx.exec(find_table, m.schema)[0], "there"))
        tx.exec_script(fmt::format(R"(
    create schema if not exists {0};
    create table {0}.schema_migrations (
      name text primary key, sha256 text not null, applied_at timestamptz not null default now()))",
            schema));

    const auto select_hash = fmt::format("select sha256 from {}.schema_migrations where name = $1", schema);
    const auto known = tx.exec(statement{"db.migrations_find", select_hash, db::plan_each_call}, m.name);
    if (!known.empty()) {
        if (get<std::string>(known[0], "sha256") != hash)
            throw std::runtime_error(
                fmt::format("another version has just applied a different {}/{}", m.schema, m.name));
        return true;
    }

    tx.exec_script(fmt::format("set local search_path = {}, public", schema));
    if (others_work)
        set_short_lock_timeout(tx);
    tx.exec_script(m.sql);
    const auto insert =
        fmt::format("insert into {}.schema_migrations (name, sha256) values ($1, $2)", schema);
    tx.exec(statement{"db.migrations_remember", insert, db::plan_each_call}, m.name, hash);
    return false;
}

} // namespace

void migration_state::require_no_conflicts() const
{
    if (conflicts.empty())
        return;
    constexpr std::size_t max_listed = 5;
    const auto listed = std::span(conflicts).first(std::min(conflicts.size(), max_listed));
    const auto others = conflicts.size() - listed.size();
    throw std::runtime_error(fmt::format(
        "the database's applied migrations differ from this version's files: {}{}. Nothing was changed. "
        "A newer version or an unreleased build has migrated this database: run that version, or restore "
        "a backup that this one made",
        fmt::join(listed, ", "), others == 0 ? "" : fmt::format(", and {} more", others)));
}

migration_state compare_migrations(session& owner, const std::vector<migration>& all)
{
    return owner.transact([&](transaction& tx) { return compare_with_applied(tx, all); });
}

std::vector<applied> migrate(session& owner, const std::vector<migration>& all)
{
    owner.transact([](transaction& tx) { require_unicode(tx); });
    compare_migrations(owner, all).require_no_conflicts();
    std::vector<applied> out;
    out.reserve(all.size());
    for (const auto& m : all) {
        bool was_there = false;
        try {
            run_schema_change(owner, m.schema + "/" + m.name, max_tries,
                [&](transaction& tx) { was_there = apply_migration(tx, m, true); });
        }
        catch (const base::dependency_down&) {
            throw;
        }
        catch (const pqxx::failure& e) {
            throw std::runtime_error(fmt::format("migration {}/{} failed: {}", m.schema, m.name, e.what()));
        }
        catch (const constraint_violation& e) {
            throw std::runtime_error(fmt::format("migration {}/{} failed: {}", m.schema, m.name, e.what()));
        }
        if (!was_there)
            log::info("migration applied", {{"schema", m.schema}, {"migration", m.name}});
        out.push_back(applied{m.schema, m.name, was_there});
    }
    return out;
}

void migrate(transaction& owner, const std::vector<migration>& all)
{
    require_unicode(owner);
    compare_with_applied(owner, all).require_no_conflicts();
    for (const auto& m : all)
        apply_migration(owner, m, false);
}

} // namespace coursegate::db
