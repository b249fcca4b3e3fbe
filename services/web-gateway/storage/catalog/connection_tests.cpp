#include "storage/catalog/connection_tests.hpp"

#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(probe_status, (), (is_running, has_report, awaits_videos, finished_at))
BOOST_DESCRIBE_STRUCT(claimed_probe, (), (course_id, lease_end, learner_email))

namespace {

constexpr db::statement select_probe{"catalog.select_probe", R"(
    select due_at is not null as is_running, report is not null and tested_course_id = $1 as has_report, awaits_videos, finished_at,
      verdicts::text
    from catalog.course_probes where course_id = $1)"};

constexpr db::statement select_probe_report{
    "catalog.select_probe_report", "select report from catalog.probes where course_id = $1"};

constexpr db::statement upsert_probe_request{"catalog.upsert_probe_request", R"(
    insert into catalog.probes as p (course_id, due_at, learner_email) values ($1, now(), $2)
    on conflict (course_id) do update set due_at = greatest(now(), p.finished_at + interval '30 seconds'), learner_email = $2
    where p.due_at is null)"};

// Claims a test whose `due_at` has come or, if it has none, that awaits videos. The condition repeats that of
// due_probes, so that it is checked again on the locked row.
constexpr db::statement update_probe_claimed{"catalog.update_probe_claimed", R"(
    update catalog.probes set due_at = now() + $1::int * interval '1 second'
    where course_id = (select course_id from catalog.probes where course_id in (select course_id from catalog.due_probes)
      and coalesce(due_at <= now(), awaits_videos) order by due_at limit 1 for update skip locked)
    returning course_id, due_at as lease_end, learner_email)"};

constexpr db::statement update_probe_released{"catalog.update_probe_released",
    "update catalog.probes set due_at = now() where course_id = $1 and due_at = $2"};

constexpr db::statement update_probe_finished{"catalog.update_probe_finished", R"(
    update catalog.probes set due_at = null, learner_email = '', finished_at = now(), awaits_videos = $5,
        verdicts = catalog.merged_verdicts(verdicts, $3::jsonb), report = $4
    where course_id = $1 and due_at = $2)"};

} // namespace

const db::due_condition probe_is_due{std::chrono::seconds(3), "exists (select from catalog.due_probes)"};

probe_status probe_status_of(db::transaction& tx, std::int64_t course_id)
{
    const auto rows = tx.exec(select_probe, course_id);
    auto out = db::read_first<probe_status>(rows);
    if (!out)
        return {};
    out->summary = probe::summary::from_json(db::get<std::string>(rows[0], "verdicts"));
    return *out;
}

std::optional<std::string> probe_report_of(db::transaction& tx, std::int64_t course_id)
{
    const auto rows = tx.exec(select_probe_report, course_id);
    return rows.empty() ? std::nullopt : db::get_optional<std::string>(rows[0], "report");
}

void request_probe(
    db::transaction& tx, const site::actor& by, std::int64_t course_id, const std::string& learner_email)
{
    if (tx.exec(upsert_probe_request, course_id, learner_email).affected_rows() > 0)
        write_audit(tx, by, "course.probe", "course/" + std::to_string(course_id), nullptr, nullptr);
}

std::optional<claimed_probe> claim_probe(db::transaction& tx, std::chrono::seconds lease)
{
    return db::read_first<claimed_probe>(tx.exec(update_probe_claimed, static_cast<int>(lease.count())));
}

void release_probe(db::transaction& tx, const claimed_probe& claim)
{
    tx.exec(update_probe_released, claim.course_id, claim.lease_end);
}

void finish_probe(db::transaction& tx, const claimed_probe& claim, const probe::summary& summary,
    const std::string& report, bool awaits_videos)
{
    tx.exec(
        update_probe_finished, claim.course_id, claim.lease_end, summary.to_json(), report, awaits_videos);
}

} // namespace coursegate::web_gateway
