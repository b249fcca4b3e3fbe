#include "coursegate/slices/installed_modules.hpp"

#include "coursegate/db/schema_changes.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "database_roles.hpp"
#include "union_view.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>

namespace coursegate::slices {

namespace {

constexpr db::statement select_migrated{"slices.select_migrated",
    "select schemaname::text as name from pg_tables where tablename = 'schema_migrations'"};
constexpr db::statement select_data_tables{"slices.select_data_tables", R"(
    select array(select format('%I.%I', schemaname, tablename) from pg_tables
      where schemaname = any ($1::text[]) and tablename <> 'schema_migrations'
        and schemaname || '.' || tablename <> all ($2::text[])
      union all select v from unnest($3::text[]) v where to_regclass(v) is not null order by 1) as names)"};
constexpr db::statement select_relation{"slices.select_relation", "select where to_regclass($1) is not null"};
// Only replace_union_view() gives a point a comment.
constexpr db::statement select_filled_point{
    "slices.select_filled_point", "select where obj_description(to_regclass($1), 'pg_class') is not null"};

std::vector<std::string> data_tables(db::transaction& tx, const slice& declared)
{
    return db::get<std::vector<std::string>>(
        tx.exec(select_data_tables, declared.schemas, declared.disposable, declared.in_use)[0], "names");
}

module_set installed_but_disabled(db::transaction& tx)
{
    auto out = installed_modules(tx);
    std::erase_if(out, is_enabled);
    return out;
}

// Waits for the transactions that are writing, so that the next statement sees their rows. Locking a
// view locks the tables behind it.
void lock_tables_against_writes(db::transaction& tx, const module_set& modules)
{
    db::set_short_lock_timeout(tx);
    for (const auto& module_name : modules)
        if (const auto tables = data_tables(tx, find(module_name)); !tables.empty())
            tx.exec_script(fmt::format("lock table {} in exclusive mode", fmt::join(tables, ", ")));
}

// The same run may be about to install other modules, whose views do not exist yet.
void keep_only_enabled_extensions(db::transaction& tx)
{
    const auto is_missing = [&](const extension& candidate) {
        return tx.exec(select_relation, candidate.view).empty();
    };
    for (const auto& s : enabled_slices())
        for (const auto& point : s.extension_points) {
            if (tx.exec(select_filled_point, point.view).empty())
                continue;
            auto parts = extensions_of(point);
            std::erase_if(parts, is_missing);
            replace_union_view(tx, point, parts);
        }
}

void drop_modules(db::transaction& tx, const module_set& modules)
{
    auto unused_roles = daemon_roles(tx);
    for (const auto& module_name : modules)
        tx.exec_script(
            fmt::format("drop schema if exists {} cascade", fmt::join(find(module_name).schemas, ", ")));
    for (const auto& role : daemon_roles(tx))
        unused_roles.erase(role);
    for (const auto& role : unused_roles)
        revoke_role(tx, role);
}

} // namespace

module_set installed_modules(db::transaction& tx)
{
    module_set out;
    for (const auto& row : tx.exec(select_migrated)) {
        const auto schema = db::get<std::string>(row, "name");
        for (const auto& s : all())
            if (s.is_module && std::ranges::count(s.schemas, schema) > 0)
                out.insert(s.service);
    }
    return out;
}

std::vector<std::string> tables_with_data(db::transaction& tx, const slice& declared)
{
    auto out = data_tables(tx, declared);
    std::erase_if(out, [&](const std::string& table) {
        const auto sql = fmt::format("select from {} limit 1", table);
        return tx.exec(db::statement{"slices.any_row", sql, db::plan_each_call}).empty();
    });
    return out;
}

void require_removable(db::transaction& tx)
{
    std::vector<std::string> reasons;
    for (const auto& module_name : installed_but_disabled(tx))
        if (const auto tables = tables_with_data(tx, find(module_name)); !tables.empty())
            reasons.push_back(fmt::format("{} cannot be disabled, because it contains data ({})", module_name,
                fmt::join(tables, ", ")));
    if (!reasons.empty())
        throw std::runtime_error(fmt::format("{}. Keep {} in MODULES. Nothing was changed",
            fmt::join(reasons, "; "), reasons.size() == 1 ? "it" : "them"));
}

module_set remove_disabled_modules(db::session& owner)
{
    module_set removed;
    db::run_schema_change(owner, "module removal", max_view_attempts, [&](db::transaction& tx) {
        lock_roles(tx);
        removed = installed_but_disabled(tx);
        if (removed.empty())
            return;
        require_removable(tx); // first without locks, so that a wrong MODULES delays no daemon
        lock_tables_against_writes(tx, removed);
        require_removable(tx);
        keep_only_enabled_extensions(tx);
        drop_modules(tx, removed);
    });
    for (const auto& module_name : removed)
        log::info("module removed", {{"module", module_name}});
    return removed;
}

} // namespace coursegate::slices
