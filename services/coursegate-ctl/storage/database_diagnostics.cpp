#include "storage/database_diagnostics.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/db/transaction.hpp"

#include <algorithm>

namespace coursegate::ctl {
namespace {

constexpr db::statement read_server{"ctl.read_server", R"(
    select current_setting('server_version_num')::int as version, current_setting('max_connections')::int as max_connections,
      (select sum(numbackends) from pg_stat_database)::int as connections, -- pg_stat_activity is restricted
      extract(epoch from clock_timestamp())::float8 as clock)"};

// Excludes blockers that are themselves waiting for a lock.
constexpr db::statement read_locks{"ctl.read_locks", R"(
    select h.application_name || ' (PID ' || h.pid || ') is blocking ' || count(distinct w.pid) || ' other sessions' as fault
    from pg_locks w cross join unnest(pg_blocking_pids(w.pid)) as blocker join pg_stat_activity h on h.pid = blocker
    where not w.granted and w.waitstart < now() - interval '3 seconds' and h.datname = current_database()
      and not exists (select from pg_locks o where o.pid = h.pid and not o.granted)
    group by h.pid, h.application_name)"};

// Returns a row if there are current heartbeats and none is from keep-queues. Without any, bool_and() is null.
constexpr db::statement find_silent_keeper{"ctl.find_silent_keeper",
    "select from accounts.v_heartbeats where is_current having bool_and(process <> 'keep-queues')"};

constexpr db::statement find_backups{
    "ctl.find_backups", "select from accounts.backups where kind = 'backup'"};

// deploy/package/backup sets it. It describes this server, so unlike a row it does not travel with a dump.
constexpr db::statement find_backups_on_database_disk{"ctl.find_backups_on_database_disk",
    "select where current_setting('coursegate.backups_on_database_disk', true) = 'true'"};

constexpr db::statement select_bot_username{"ctl.select_bot_username",
    "select username from telegram.bots where name = 'main' and bot_id::text = $1"};

// A temporary table that allocates a few pages on the data disk.
constexpr auto test_disk_write =
    "create temporary table room on commit drop as select n from generate_series(1, 10000) n";

} // namespace

std::string disk_space_error(db::session& owner)
{
    try {
        owner.transact([](db::transaction& tx) { tx.exec_script(test_disk_write); });
    }
    catch (const db::unavailable& e) {
        return e.what();
    }
    return {};
}

server_state read_server_state(db::session& owner)
{
    return owner.transact([&](db::transaction& tx) {
        const std::chrono::duration<double> before = base::now().time_since_epoch();
        const auto row = tx.exec(read_server)[0];
        server_state out;
        out.version = db::get<int>(row, "version");
        out.connections = db::get<int>(row, "connections");
        out.max_connections = db::get<int>(row, "max_connections");
        const std::chrono::duration<double> after = base::now().time_since_epoch();
        const auto server_time = db::get<double>(row, "clock"); // a slow response is not clock drift
        out.clock_ahead = server_time - std::max(before.count(), std::min(server_time, after.count()));
        for (const auto& lock : tx.exec(read_locks))
            out.locks.push_back(db::get<std::string>(lock, "fault"));
        return out;
    });
}

bool is_queue_keeper_silent(db::session& owner)
{
    return owner.transact([](db::transaction& tx) { return !tx.exec(find_silent_keeper).empty(); });
}

bool has_backups(db::session& owner)
{
    return owner.transact([](db::transaction& tx) { return !tx.exec(find_backups).empty(); });
}

bool are_backups_on_database_disk(db::session& owner)
{
    return owner.transact(
        [](db::transaction& tx) { return !tx.exec(find_backups_on_database_disk).empty(); });
}

std::string registered_bot_username(db::session& owner, const std::string& token)
{
    const auto bot_id = token.substr(0, token.find(':'));
    return owner.transact([&](db::transaction& tx) {
        const auto rows = tx.exec(select_bot_username, bot_id);
        return rows.empty() ? std::string() : db::get<std::string>(rows[0], "username");
    });
}

} // namespace coursegate::ctl
