#include "storage/probe_results.hpp"

#include "coursegate/db/rows.hpp"

#include <fmt/format.h>

namespace coursegate::ctl {
namespace {

constexpr db::statement select_probes{"ctl.select_probes", R"(
    select course_id, p.finished_at, coalesce(p.verdicts, '{}')::text as verdicts
    from catalog.courses left join catalog.course_probes p using (course_id) order by course_id)"};

constexpr db::statement upsert_probe{"ctl.upsert_probe", R"(
    insert into catalog.probes (course_id, finished_at, verdicts)
    select course_id, now(), $2::jsonb from catalog.courses where course_id = $1
    on conflict (course_id) do update set finished_at = now(),
        verdicts = catalog.merged_verdicts(probes.verdicts, excluded.verdicts), report = null
    returning coalesce((select status from catalog.player_statuses where course_id = $1), 'unconfirmed') as player_status)"};

} // namespace

std::vector<probe_result> read_probe_results(db::session& owner)
{
    return owner.transact([](db::transaction& tx) {
        std::vector<probe_result> out;
        for (const auto& row : tx.exec(select_probes))
            out.push_back({db::get<std::int64_t>(row, "course_id"),
                db::get_optional<base::time_point>(row, "finished_at"),
                probe::summary::from_json(db::get<std::string>(row, "verdicts"))});
        return out;
    });
}

std::optional<faults::player_status> save_probe_result(
    db::session& owner, std::int64_t course_id, const probe::summary& summary)
{
    return owner.transact([&](db::transaction& tx) {
        return db::get_first<faults::player_status>(
            tx.exec(upsert_probe, course_id, summary.to_json()), "player_status");
    });
}

std::string format_probe_summary(const probe::summary& summary)
{
    using probe::verdict;
    std::vector<std::string_view> failed;
    for (const auto& a : probe::assumptions())
        if (summary.verdict_of(a.id) == verdict::fails)
            failed.push_back(a.id);
    const int interrupted = summary.count(verdict::interrupted);
    return fmt::format("{} passed, {} failed{}, {} not tested{}", summary.count(verdict::holds),
        failed.size(), failed.empty() ? "" : fmt::format(" ({})", fmt::join(failed, ", ")),
        summary.count(verdict::not_tested) + interrupted, interrupted > 0 ? "; the run was interrupted" : "");
}

} // namespace coursegate::ctl
