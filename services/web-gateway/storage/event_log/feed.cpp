#include "storage/event_log/feed.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>
#include <charconv>
#include <stdexcept>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(feed_row, (), (event_id, event, type, course_id, stepik_user_id, user_id))

namespace {

// Empty text and 0 stand for NULL in the arrays: none of these ids is ever 0.
constexpr db::statement insert_feed{"accounts.insert_feed", R"(
    insert into accounts.event_log (event_id, event, type, course_id, lesson_id, stepik_user_id, user_id)
    select event_id, event::jsonb, type, nullif(course_id, 0), nullif(lesson_id, 0),
      nullif(stepik_user_id, 0),
      nullif(user_id, '')::uuid
    from unnest($1::uuid[], $2::text[], $3::text[], $4::bigint[], $5::bigint[], $6::bigint[], $7::text[])
    with ordinality as new(event_id, event, type, course_id, lesson_id, stepik_user_id, user_id, ordinal)
    order by ordinal on conflict (event_id) do nothing)"};

constexpr db::statement select_feed{"accounts.select_feed", R"(
    select xid, seq, event_id, event, type, course_id, stepik_user_id, user_id from accounts.event_log
    where (xid, seq) > ($1::xid8, $2::bigint) and xid < pg_snapshot_xmin(pg_current_snapshot())
    order by xid, seq limit $3)"};

constexpr db::statement select_feed_up_to{"accounts.select_feed_up_to", R"(
    select xid, seq, event_id, event, type, course_id, stepik_user_id, user_id from accounts.event_log
    where (xid, seq) > ($1::xid8, $2::bigint) and (xid, seq) <= ($4::xid8, $5::bigint)
      and xid < pg_snapshot_xmin(pg_current_snapshot())
    order by xid, seq limit $3)"};

constexpr db::statement select_unsettled{"accounts.select_unsettled",
    "select exists (select 1 from accounts.event_log where xid >= "
    "pg_snapshot_xmin(pg_current_snapshot())) as unsettled, $1::xid8 > pg_snapshot_xmin(pg_current_snapshot()) as is_ahead"};

constexpr db::statement select_current_snapshot{
    "accounts.select_current_snapshot", "select pg_current_snapshot()::text as snapshot"};

constexpr db::statement select_feed_since{"accounts.select_feed_since",
    "select xid, seq - 1 as seq from accounts.event_log where recorded_at >= $1 order by xid, seq limit 1"};

constexpr db::statement select_events_about{"accounts.select_events_about", R"(
    select event_id, type, recorded_at from accounts.event_log
    where (stepik_user_id = $3::bigint or user_id = $4::uuid)
      and (course_id = $1 or course_id is null) and (lesson_id = $2 or lesson_id is null)
    order by seq desc limit $5)"};

constexpr db::statement delete_old_feed{"accounts.delete_old_feed",
    "delete from accounts.event_log where seq in (select seq from accounts.event_log"
    " where recorded_at < now() - interval '30 days' order by recorded_at limit $1)"};

feed_position read_position(const pqxx::row& row)
{
    feed_position out;
    const auto xid = db::get<std::string>(row, "xid");
    if (std::from_chars(xid.data(), xid.data() + xid.size(), out.xid).ec != std::errc())
        throw std::logic_error("accounts.event_log.xid is not a number");
    out.seq = db::get<std::int64_t>(row, "seq");
    return out;
}

} // namespace

void append_to_feed(db::transaction& tx, const std::vector<feed_record>& records)
{
    std::vector<base::uuid> ids;
    std::vector<std::string> events, types, users;
    std::vector<std::int64_t> courses, lessons, students;
    for (const auto& record : records) {
        ids.push_back(record.event_id);
        events.push_back(record.event);
        types.push_back(record.type);
        courses.push_back(record.course_id.value_or(0));
        lessons.push_back(record.lesson_id.value_or(0));
        students.push_back(record.stepik_user_id.value_or(0));
        users.push_back(record.user_id ? base::to_string(*record.user_id) : "");
    }
    tx.exec(insert_feed, ids, events, types, courses, lessons, students, users);
    tx.notify(feed_channel);
}

feed_page read_feed(
    db::transaction& tx, const feed_position& from, int limit, const std::optional<feed_position>& up_to)
{
    const auto xid = std::to_string(from.xid);
    const auto rows =
        up_to ? tx.exec(select_feed_up_to, xid, from.seq, limit, std::to_string(up_to->xid), up_to->seq)
              : tx.exec(select_feed, xid, from.seq, limit);
    feed_page out;
    for (const auto& r : rows) {
        auto row = db::read<feed_row>(r);
        row.position = read_position(r);
        out.rows.push_back(std::move(row));
    }
    if (out.rows.empty()) {
        const auto rest = tx.exec(select_unsettled, xid)[0];
        out.more_unsettled = db::get<bool>(rest, "unsettled");
        out.is_ahead = db::get<bool>(rest, "is_ahead");
    }
    return out;
}

feed_cursor feed_end_cursor(db::transaction& tx)
{
    // "xmin:xmax:running,running,…"
    const auto text = db::get<std::string>(tx.exec(select_current_snapshot)[0], "snapshot");
    std::vector<std::uint64_t> numbers;
    for (const char* position = text.data(); position < text.data() + text.size();) {
        const auto [end, error] =
            std::from_chars(position, text.data() + text.size(), numbers.emplace_back());
        if (error != std::errc())
            throw std::logic_error("a snapshot must have the format xmin:xmax:running");
        position = std::find_if(end, text.data() + text.size(), [](char c) { return c >= '0' && c <= '9'; });
    }
    feed_cursor out;
    out.after = {numbers.at(0), 0}; // 0 comes before any row
    out.started_at = numbers.at(1);
    out.running.assign(numbers.begin() + 2, numbers.end());
    std::sort(out.running.begin(), out.running.end());
    out.advance_to(out.after); // drops the snapshot if no transaction is running
    return out;
}

feed_cursor feed_cursor_since(db::transaction& tx, base::time_point since)
{
    auto end = feed_end_cursor(tx); // read first: a commit in between then lies after this cursor
    const auto rows = tx.exec(select_feed_since, since);
    if (rows.empty())
        return end;
    feed_cursor out;
    out.after = std::min(read_position(rows[0]), end.after);
    return out;
}

std::vector<trail_event> recent_student_events(db::transaction& tx, std::int64_t course_id,
    std::int64_t lesson_id, const std::optional<std::int64_t>& stepik_user_id,
    const std::optional<base::uuid>& user_id, int limit)
{
    std::vector<trail_event> out;
    for (const auto& row : tx.exec(select_events_about, course_id, lesson_id, stepik_user_id, user_id, limit))
    {
        trail_event event;
        event.event_id = db::get<base::uuid>(row, "event_id");
        event.type = db::get<std::string>(row, "type");
        event.recorded_at = db::get<base::time_point>(row, "recorded_at");
        out.push_back(std::move(event));
    }
    return out;
}

int purge_feed(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_feed, limit).affected_rows());
}

} // namespace coursegate::web_gateway
