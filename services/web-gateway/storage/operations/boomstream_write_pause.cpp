#include "storage/operations/boomstream_write_pause.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/transaction.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_pause{"accounts.select_pause", R"(
    select p.paused_at, coalesce(u.email, p.paused_by) as by, p.reason
    from accounts.boomstream_pause p left join accounts.users u on 'user/' || u.id = p.paused_by)"};

constexpr db::statement insert_pause{"accounts.insert_pause",
    "insert into accounts.boomstream_pause (paused_by, reason) values ($1, $2) on conflict do nothing"};

constexpr db::statement delete_pause{"accounts.delete_pause", "delete from accounts.boomstream_pause"};

constexpr db::statement count_waiting{"access.count_waiting", R"(
    select coalesce(sum(unlock_count), 0)::bigint as unlock_count, coalesce(sum(lock_count), 0)::bigint as lock_count,
      coalesce(sum(update_count), 0)::bigint as update_count
    from access.v_waiting_calls where $1::bigint[] is null or course_id = any ($1))"};

constexpr std::string_view target = "boomstream";

} // namespace

std::optional<write_pause> find_write_pause(db::transaction& tx)
{
    const auto rows = tx.exec(select_pause);
    if (rows.empty())
        return std::nullopt;
    write_pause out;
    out.since = db::get<base::time_point>(rows[0], "paused_at");
    out.by = db::get<std::string>(rows[0], "by");
    out.reason = db::get<std::string>(rows[0], "reason");
    return out;
}

void pause_writes(db::transaction& tx, const actor& by)
{
    if (tx.exec(insert_pause, by.name(), by.reason.value_or("")).affected_rows() == 1)
        write_audit(tx, by, "boomstream.pause", std::string(target), nullptr, {{"paused", true}});
}

void resume_writes(db::transaction& tx, const actor& by)
{
    if (tx.exec(delete_pause).affected_rows() == 1)
        write_audit(
            tx, by, "boomstream.resume", std::string(target), {{"paused", true}}, {{"paused", false}});
}

waiting_writes count_waiting_writes(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses)
{
    const auto r = tx.exec(count_waiting, courses);
    return {db::get<std::int64_t>(r[0], "unlock_count"), db::get<std::int64_t>(r[0], "lock_count"),
        db::get<std::int64_t>(r[0], "update_count")};
}

} // namespace coursegate::web_gateway
