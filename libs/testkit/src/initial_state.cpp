#include "initial_state.hpp"

#include "coursegate/db/rows.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace coursegate::testkit {
namespace {

// VACUUM does not shrink indexes, which would change plans.
constexpr std::int64_t max_table_bytes = 256 * 1024;

constexpr db::statement select_used_tables{"testkit.select_used_tables", R"(
    select oid::regclass::text as name, pg_relation_size(oid) as bytes from pg_class
    where relkind = 'r' and relnamespace not in ('pg_catalog'::regnamespace, 'information_schema'::regnamespace)
      and pg_relation_size(oid) > 0)"};

constexpr db::statement select_sequence_resets{"testkit.select_sequence_resets", R"(
    select coalesce(string_agg(format('select setval(%L, %s, %L);', format('%I.%I', schemaname, sequencename),
      coalesce(last_value, start_value), last_value is not null), ''), '') from pg_sequences)"};

// Autovacuum analyses the server's shared catalogues in whichever database it visits, which is no change by a test.
// Their IDs are below 16384.
constexpr db::statement select_catalog_union{"testkit.select_catalog_union", R"(
    select string_agg('select xmin from ' || relname
      || case relname when 'pg_statistic' then ' where starelid >= 16384' else '' end, ' union all ')
    from pg_class
    where relkind = 'r' and relnamespace = 'pg_catalog'::regnamespace and not relisshared)"};

// The number of rows shows what was dropped, and the number of new rows what was created or altered.
constexpr auto describe_catalog_sql = R"(
    select concat_ws(' ', count(*), count(*) filter (where age(xmin) < (select age($1::xid))), current_user,
      (select string_agg(name || setting, ' ' order by name) from pg_settings where source = 'session'))
    from ({} union all select xmin from pg_database where datname = current_database()
      union all select s.xmin from pg_db_role_setting s join pg_database d on d.oid = setdatabase
        where datname = current_database()) catalog)";

// pg_terminate_backend() can wait, too, but only in steps of 100 ms.
constexpr auto end_other_sessions_sql = R"(
    do $$ begin loop
      perform pg_terminate_backend(pid) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid();
      exit when not found;
      perform pg_sleep(0.005), pg_stat_clear_snapshot();
    end loop; end $$;
    unlisten *; select pg_advisory_unlock_all())";

// The planner treats a table that was never vacuumed differently from one that it knows to be empty.
constexpr db::statement forget_vacuum{"testkit.forget_vacuum",
    "update pg_class set reltuples = -1 where oid = any ($1::text[]::regclass[]) and relpages = 0"};

constexpr db::statement select_transaction_id{
    "testkit.select_transaction_id", "select pg_current_xact_id()::xid"};

std::string first_value(const pqxx::result& rows)
{
    return rows[0][0].as<std::string>();
}

std::string insert_current_rows_sql(db::transaction& tx, const std::string& table)
{
    const auto query = fmt::format("select quote_nullable(array_agg(t)) from {} t", table);
    return fmt::format("insert into {0} overriding system value select * from unnest({1}::{0}[]);", table,
        first_value(tx.exec(db::statement{"testkit.table_rows", query, db::plan_each_call})));
}

} // namespace

initial_state::initial_state(db::session& owner)
{
    owner.transact([&](db::transaction& tx) {
        catalog_query_ = fmt::format(describe_catalog_sql, first_value(tx.exec(select_catalog_union)));
        restore_rows_sql_ = first_value(tx.exec(select_sequence_resets));
        for (const auto& table : db::column<std::string>(tx.exec(select_used_tables), "name"))
            restore_rows_sql_ += insert_current_rows_sql(tx, table);
        clean_at_ = first_value(tx.exec(select_transaction_id));
    });
    catalog_ = describe_catalog(owner);
}

std::string initial_state::describe_catalog(db::session& owner) const
{
    return owner.transact([&](db::transaction& tx) {
        return first_value(tx.exec(db::statement{"testkit.describe_catalog", catalog_query_}, clean_at_));
    });
}

bool initial_state::restore(db::session& owner)
{
    owner.execute_plain(end_other_sessions_sql);
    if (describe_catalog(owner) != catalog_)
        return false;
    const auto used = owner.transact([](db::transaction& tx) { return tx.exec(select_used_tables); });
    if (std::ranges::max(db::column<std::int64_t>(used, "bytes")) > max_table_bytes)
        return false;

    // TRUNCATE would have to replace the files of every table that refers to one of these.
    const auto tables = db::column<std::string>(used, "name");
    const std::string without_triggers = "set local session_replication_role = replica;";
    owner.execute_plain(
        fmt::format("{} delete from {}", without_triggers, fmt::join(tables, "; delete from ")));
    owner.execute_plain(fmt::format("vacuum (process_toast false) {}", fmt::join(tables, ", ")));
    clean_at_ = owner.transact([&](db::transaction& tx) {
        tx.exec(forget_vacuum, tables);
        tx.exec_script(without_triggers + restore_rows_sql_ + "select pg_stat_reset()");
        return first_value(tx.exec(select_transaction_id));
    });
    return true;
}

} // namespace coursegate::testkit
