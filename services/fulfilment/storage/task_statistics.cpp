#include "storage/task_statistics.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::fulfilment {

BOOST_DESCRIBE_STRUCT(task_counts, (), (waiting, leased, is_started, done, failed, cancelled, late))

namespace {

// Returns a row for each package if $3 is true, and otherwise one row for all packages. Without tasks there is no row.
constexpr db::statement select_counts{"fulfilment.select_counts", R"(
    select case when $3::boolean then p.package_id end as package_id, min(p.course_id) as course_id, min(p.title) as title,
      count(*) filter (where state = 'waiting')::int as waiting,
      count(*) filter (where state = 'leased')::int as leased,
      count(*) filter (where state = 'leased' and is_started)::int as is_started,
      count(*) filter (where state = 'done')::int as done,
      count(*) filter (where state = 'failed')::int as failed,
      count(*) filter (where state = 'cancelled')::int as cancelled,
      count(*) filter (where due_at < case state when 'done' then ended_at when 'waiting' then now()
        when 'leased' then now() end)::int as late,
      trunc(extract(epoch from percentile_disc(0.95) within group (order by ended_at - t.created_at)
        filter (where state = 'done')) * 1000)::bigint as p95
    from fulfilment.tasks t join fulfilment.packages p using (package_id)
    where t.created_at >= $2 and ($1::bigint[] is null or p.course_id = any ($1)) group by 1 order by 3, 1)"};

task_counts read_counts(const pqxx::row& row)
{
    auto out = db::read<task_counts>(row);
    if (const auto ms = db::get_optional<std::int64_t>(row, "p95"))
        out.p95 = std::chrono::milliseconds(*ms);
    return out;
}

} // namespace

std::vector<package_counts> task_counts_by_package(
    db::transaction& tx, const site::staff_rights& rights, base::time_point since)
{
    std::vector<package_counts> out;
    for (const auto& r : tx.exec(select_counts, rights.viewable_courses(), since, true))
        out.push_back({db::get<base::uuid>(r, "package_id"), db::get<std::int64_t>(r, "course_id"),
            db::get<std::string>(r, "title"), read_counts(r)});
    return out;
}

task_counts total_task_counts(db::transaction& tx, const site::staff_rights& rights, base::time_point since)
{
    const auto rows = tx.exec(select_counts, rights.viewable_courses(), since, false);
    return rows.empty() ? task_counts() : read_counts(rows[0]);
}

} // namespace coursegate::fulfilment
