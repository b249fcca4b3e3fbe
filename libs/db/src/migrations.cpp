#include "coursegate/db/migrations.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/migration_history.hpp"
#include "coursegate/db/schema_changes.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "sql_errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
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

std::string hash_of(const std::string& text)
{
    return base::to_hex(base::sha256(text));
}

// One for each migration. The hash of a repeatable one covers all that it may depend on.
std::vector<std::string> migration_hashes(const std::vector<migration>& all)
{
    std::vector<std::string> out;
    std::map<std::string, std::string> versioned; // by schema
    std::string chain;
    for (const auto& step : all)
        if (step.is_repeatable()) {
            chain = hash_of(chain + versioned[step.schema] + step.sql);
            out.push_back(chain);
        }
        else {
            out.push_back(hash_of(step.sql));
            versioned[step.schema] += out.back();
        }
    return out;
}

bool is_newer_version(const std::string& version, const std::string& other = COURSEGATE_VERSION)
{
    return ::strverscmp(version.c_str(), other.c_str()) > 0;
}

std::set<std::string> migrated_schemas(transaction& tx, const std::vector<migration>& all)
{
    std::set<std::string> out;
    for (const auto& m : all)
        out.insert(m.schema);
    std::erase_if(
        out, [&](const auto& schema) { return !get<bool>(tx.exec(find_table, schema)[0], "there"); });
    return out;
}

migration_history read_history(transaction& tx, const std::vector<migration>& all)
{
    migration_history out;
    for (const auto& schema : migrated_schemas(tx, all)) {
        // A database of a build without the column `version` must still be refused for its edited files.
        const auto select = fmt::format(
            "select name, sha256, coalesce(to_jsonb(m) ->> 'version', '') as version from {}.schema_migrations m",
            quote_schema(schema));
        for (const auto& row : tx.exec(statement{"db.migrations_applied", select, db::plan_each_call}))
            out.add(schema + "/" + get<std::string>(row, "name"), get<std::string>(row, "sha256"),
                get<std::string>(row, "version"));
    }
    return out;
}

// Building an index takes its time, and so may the wait for another run.
void lock_migrations(transaction& tx)
{
    tx.exec_script("set local statement_timeout = 0; set local idle_in_transaction_session_timeout = 0;"
                   "set local client_min_messages = warning");
    tx.exec(take_advisory_lock, lock_key);
}

// Records our version before the first change, so that an older one leaves an interrupted upgrade alone, too.
migration_state begin_migration(transaction& tx, const std::vector<migration>& all)
{
    require_unicode(tx);
    lock_migrations(tx);
    auto state = compare_migrations(read_history(tx, all), all);
    state.require_no_conflicts();
    if (!state.newer_version.empty())
        return state;
    for (const auto& schema : migrated_schemas(tx, all)) {
        std::vector<std::string> names;
        for (const auto& m : all)
            if (m.schema == schema)
                names.push_back(m.name);
        const auto update = fmt::format(R"(
    with removed as (delete from {0}.schema_migrations where name <> all ($2::text[]))
    update {0}.schema_migrations set version = $1 where version <> $1 and name = any ($2::text[]))",
            quote_schema(schema));
        tx.exec(statement{"db.migrations_version", update, db::plan_each_call},
            std::string(COURSEGATE_VERSION), names);
    }
    return state;
}

constexpr int max_tries = 1200; // a second apart: a dump may take long

// Returns whether another run has applied it meanwhile.
bool apply_migration(transaction& tx, const migration& step, const std::string& hash, bool others_work)
{
    const auto schema = quote_schema(step.schema);
    lock_migrations(tx);
    if (!get<bool>(tx.exec(find_table, step.schema)[0], "there"))
        tx.exec_script(fmt::format(R"(
    create schema if not exists {0};
    create table {0}.schema_migrations (
      name text primary key, sha256 text not null, version text not null,
      applied_at timestamptz not null default now()))",
            schema));

    const auto select_hash =
        fmt::format("select sha256, version from {}.schema_migrations where name = $1", schema);
    const auto known = tx.exec(statement{"db.migrations_find", select_hash, db::plan_each_call}, step.name);
    if (!known.empty()) {
        if (get<std::string>(known[0], "sha256") == hash)
            return true;
        if (!step.is_repeatable() || is_newer_version(get<std::string>(known[0], "version")))
            throw std::runtime_error(
                fmt::format("another version has just applied a different {}/{}", step.schema, step.name));
    }

    tx.exec_script(fmt::format("set local search_path = {}, public", schema));
    if (others_work)
        set_short_lock_timeout(tx);
    tx.exec_script(step.sql);
    const auto upsert = fmt::format(R"(
    insert into {}.schema_migrations (name, sha256, version) values ($1, $2, $3)
    on conflict (name) do update set sha256 = $2, version = $3, applied_at = now())",
        schema);
    tx.exec(statement{"db.migrations_remember", upsert, db::plan_each_call}, step.name, hash,
        std::string(COURSEGATE_VERSION));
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

void migration_history::add(const std::string& path, const std::string& sha256, const std::string& version)
{
    hashes.emplace(path, sha256);
    if (is_newer_version(version, newest_version))
        newest_version = version;
}

migration_state compare_migrations(migration_history history, const std::vector<migration>& all)
{
    const auto hashes = migration_hashes(all);
    const bool is_newer = is_newer_version(history.newest_version);
    migration_state out;
    for (std::size_t i = 0; i < all.size(); ++i) {
        const auto path = all[i].schema + "/" + all[i].name;
        const auto found = history.hashes.extract(path);
        if ((found && found.mapped() == hashes[i]) || (is_newer && all[i].is_repeatable()))
            continue;
        if (found && !all[i].is_repeatable())
            out.conflicts.push_back(path + " was edited");
        else if (is_newer)
            out.conflicts.push_back(
                fmt::format("{} can be applied only by version {}", path, history.newest_version));
        else
            out.pending.push_back(path);
    }
    if (is_newer) {
        out.newer_version = history.newest_version;
        return out;
    }
    for (const auto& [path, hash] : history.hashes)
        if (!path.substr(path.find('/') + 1).starts_with(migration::repeatable_prefix))
            out.conflicts.push_back(path + " no longer exists");
    return out;
}

migration_state compare_migrations(session& owner, const std::vector<migration>& all)
{
    return owner.transact([&](transaction& tx) { return compare_migrations(read_history(tx, all), all); });
}

std::vector<applied> migrate(session& owner, const std::vector<migration>& all)
{
    const auto state = owner.transact([&](transaction& tx) { return begin_migration(tx, all); });
    const auto hashes = migration_hashes(all);
    std::vector<applied> out;
    out.reserve(all.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
        const auto& step = all[i];
        const auto path = step.schema + "/" + step.name;
        bool was_applied = std::ranges::count(state.pending, path) == 0;
        try {
            if (!was_applied)
                run_schema_change(owner, path, max_tries,
                    [&](transaction& tx) { was_applied = apply_migration(tx, step, hashes[i], true); });
        }
        catch (const base::dependency_down&) {
            throw;
        }
        catch (const pqxx::failure& e) {
            throw std::runtime_error(
                fmt::format("migration {}/{} failed: {}", step.schema, step.name, e.what()));
        }
        catch (const constraint_violation& e) {
            throw std::runtime_error(
                fmt::format("migration {}/{} failed: {}", step.schema, step.name, e.what()));
        }
        if (!was_applied)
            log::info("migration applied", {{"schema", step.schema}, {"migration", step.name}});
        out.push_back(applied{step.schema, step.name, was_applied});
    }
    return out;
}

void migrate(transaction& owner, const std::vector<migration>& all)
{
    if (!begin_migration(owner, all).newer_version.empty())
        return;
    const auto hashes = migration_hashes(all);
    for (std::size_t i = 0; i < all.size(); ++i)
        apply_migration(owner, all[i], hashes[i], false);
}

} // namespace coursegate::db
