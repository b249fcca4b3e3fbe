#include "storage/upgrade_state.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/slices.hpp"

#include <cstring>

namespace coursegate::ctl {
namespace {

constexpr db::statement find_archive_check{
    "ctl.find_archive_check", "select where to_regproc('accounts.wal_archive_error') is not null"};
constexpr db::statement select_backup_problem{"ctl.select_backup_problem", R"(
    select case when exists (select from accounts.wal_archive_error()) then 'the WAL archive is failing'
      when exists (select from accounts.backups where problem <> '') then 'the last backup or its test restore failed'
      when succeeded_at < now() - interval '26 hours' then 'the last backup is more than a day old'
      else '' end as problem
    from accounts.backups where kind = 'backup')"};

constexpr db::statement select_connected_daemons{"ctl.select_connected_daemons", R"(
    select distinct application_name from pg_stat_activity
    where datname = current_database() and application_name = any ($1::text[]) order by 1)"};

// slices::record_completed_migration() stores the version as the comment on the schema `accounts`.
constexpr db::statement select_migrated_version{"ctl.select_migrated_version",
    "select split_part(coalesce(obj_description(to_regnamespace('accounts'), 'pg_namespace'), ''), ' ', 1) as version"};

constexpr db::statement select_database_time{"ctl.select_database_time",
    R"(select to_char(clock_timestamp() at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"') as time)"};

} // namespace

std::string backup_problem(db::session& owner)
{
    return owner.transact([](db::transaction& tx) -> std::string {
        if (!tx.exec(find_archive_check).empty()) // the first migration may have been interrupted
            if (const auto rows = tx.exec(select_backup_problem); !rows.empty())
                return db::get<std::string>(rows[0], "problem");
        return "Coursegate has made no backup";
    });
}

std::vector<std::string> connected_daemons(db::session& owner)
{
    std::vector<std::string> names;
    for (const auto& slice : slices::all())
        names.push_back(slice.service);
    return owner.transact([&](db::transaction& tx) {
        return db::column<std::string>(tx.exec(select_connected_daemons, names), "application_name");
    });
}

bool is_upgrade_pending(db::session& owner)
{
    const auto version = owner.transact([](db::transaction& tx) {
        return db::get<std::string>(tx.exec(select_migrated_version)[0], "version");
    });
    return !version.empty() && ::strverscmp(version.c_str(), COURSEGATE_VERSION) < 0;
}

std::string database_time(db::session& owner)
{
    return owner.transact(
        [](db::transaction& tx) { return db::get<std::string>(tx.exec(select_database_time)[0], "time"); });
}

} // namespace coursegate::ctl
