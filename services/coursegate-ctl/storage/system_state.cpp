#include "storage/system_state.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/slices.hpp"

namespace coursegate::ctl {

BOOST_DESCRIBE_STRUCT(course_state, (),
    (course_id, stepik_ok, pages_done, pages_expected, provider_ok, pending_new_grants,
        pending_backfill_grants))
BOOST_DESCRIBE_STRUCT(grant_count, (), (course_id, state, count))

namespace {

constexpr db::statement count_grants{"ctl.count_grants",
    "select course_id, state, count(*) as count from access.v_grants group by 1, 2 order by 1, 2"};

constexpr db::statement read_courses{"ctl.read_courses", R"(
    select c.course_id, coalesce(h.ok, false) as stepik_ok, coalesce(h.problems, '{}') as problems,
      h.last_good_sweep_at, coalesce(h.pages_done, 0) as pages_done,
      coalesce(h.pages_expected, 0) as pages_expected,
      coalesce(p.ok, false) as provider_ok, coalesce(p.problem, '') as problem,
      coalesce(p.pending_new_grants, 0) as pending_new_grants, coalesce(p.pending_backfill_grants, 0) as pending_backfill_grants
    from catalog.v_courses c left join learning.v_course_health h using (course_id)
    left join access.v_provider_health p using (course_id) order by 1)"};

constexpr db::statement read_pause{
    "ctl.read_pause", "select paused_at, paused_by, reason from accounts.v_boomstream_pause"};

constexpr db::statement read_outages{"ctl.read_outages",
    "select part, started_at from monitor.outages where ended_at is null order by started_at"};

} // namespace

std::string format_problem(const faults::fault& fault)
{
    auto sentences = fault.explanation();
    sentences.insert(sentences.begin(), fault.sentence());
    return (fault.course_id ? std::to_string(*fault.course_id) + ": " : "") + in_english(sentences);
}

system_state read_system_state(db::session& owner)
{
    return owner.transact([&](db::transaction& tx) {
        system_state out;
        for (const auto& row : tx.exec(read_pause))
            out.writes_paused = "since " + base::to_iso8601(db::get<base::time_point>(row, "paused_at")) +
                                " by " + db::get<std::string>(row, "paused_by") + ": " +
                                db::get<std::string>(row, "reason");
        for (const auto& row : tx.exec(count_grants))
            out.grants.push_back(db::read<grant_count>(row));
        for (const auto& slice : slices::enabled_slices()) {
            // schema names come from our own slice.json, never from outside
            const auto sql =
                "select count(*) as waiting, coalesce(extract(epoch from now() - min(created_at)), 0) as "
                "oldest from " +
                slice.schemas.front() + ".outbox";
            const auto name = "ctl.outbox_" + slice.schemas.front();
            const auto rows = tx.exec(db::statement{name, sql});
            out.outboxes.push_back({slice.schemas.front(), db::get<std::int64_t>(rows[0], "waiting"),
                db::get<double>(rows[0], "oldest")});
        }
        for (const auto& row : tx.exec(read_courses)) {
            auto course = db::read<course_state>(row);
            course.stepik_problems = db::get<std::vector<std::string>>(row, "problems");
            course.last_good_sweep = db::get_optional<base::time_point>(row, "last_good_sweep_at");
            course.provider_problem = db::get<std::string>(row, "problem");
            out.courses.push_back(std::move(course));
        }
        out.readiness = faults::load_readiness(tx);
        out.faults = faults::read_by_course(tx, {.operators = true});
        out.author_faults = faults::read_by_course(tx, {.authors_of = std::nullopt});
        if (slices::is_enabled("monitor"))
            for (const auto& row : tx.exec(read_outages))
                out.broken.push_back(db::get<std::string>(row, "part") + " since " +
                                     base::to_iso8601(db::get<base::time_point>(row, "started_at")));
        return out;
    });
}

} // namespace coursegate::ctl
