#include "storage/access_grants.hpp"

#include "coursegate/courses/student_facts.hpp"
#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(boomstream_audit, (), (dry_run, state, started_at, finished_at, detail))
BOOST_DESCRIBE_STRUCT(request_progress, (), (state, detail, at))

namespace {

constexpr db::statement select_grants{"access.select_grants", R"(
    select g.*, u.email
    from access.v_grants g left join accounts.users u on u.id = g.user_id
    where ($1::bigint is null or g.course_id = $1) and ($2::uuid is null or g.user_id = $2)
      and ($3::bigint is null or g.lesson_id = $3) and ($4::text is null or g.state = $4)
      and ($5::text is null or g.cause = $5) and ($6::uuid is null or g.grant_id < $6)
      and ($8::bigint[] is null or g.course_id = any ($8))
      and ($9::text is null or g.provider_reason = $9)
      and ($10::timestamptz is null or g.confirmed_at >= $10)
      and ($11::timestamptz is null or g.confirmed_at < $11)
    order by g.grant_id desc limit $7)"};

constexpr db::statement select_grants_of_lesson{"access.select_grants_of_lesson", R"(
    select * from access.v_grants
    where user_id = $1 and course_id = $2 and lesson_id = $3 order by subscription_code)"};

constexpr db::statement select_decision{"access.select_decision", R"(
    select d.open, d.reason, coalesce(w.email, d.closed_by, d.granted_by) as by,
      coalesce(d.close_reason, d.grant_reason) as staff_reason, d.decided_at, (select r.message_to_student from access.v_requests r
        where r.user_id = d.user_id and r.course_id = d.course_id and r.lesson_id = d.lesson_id
          and r.kind = case d.reason when 'locked_manually' then 'revoke' when 'granted_manually' then 'grant' end
        order by r.requested_at desc, r.request_id desc limit 1) as message_to_student
    from access.v_lesson_decision d
    left join accounts.users w on 'user/' || w.id = coalesce(d.closed_by, d.granted_by)
    where d.user_id = $1 and d.course_id = $2 and d.lesson_id = $3)"};

constexpr db::statement select_manual_decisions{"access.select_manual_decisions", R"(
    select d.course_id, d.lesson_id, d.kind = 'grant' as open, coalesce(w.email, d.actor) as by, d.reason as staff_reason
    from accounts.manual_decisions d left join accounts.users w on 'user/' || w.id = d.actor
    where d.user_id = $1)"};

// For a minute after the key has changed, the old key's problem is hidden, while boomstream-grant tries the new key.
constexpr db::statement select_provider_health{"access.select_provider_health", R"(
    select course_id, ok, case when exists (select from catalog.courses c where c.course_id = h.course_id
          and c.boomstream_key_updated_at > h.failed_at and c.boomstream_key_updated_at > now() - interval '1 minute') then '[]'
        else coalesce(reasons, to_jsonb(array_remove(array[problem], null))) end as problems, last_ok_at,
      circuit, rate_per_second, pending_new_grants, pending_backfill_grants, coalesce(e.waiting, 0) as pending_expiry_updates
    from access.v_provider_health h left join access.v_pending_expiry_updates e using (course_id)
    where $1::bigint is null or course_id = $1)"};

constexpr db::statement select_grant_request{
    "access.select_grant_request", "select state, detail, at from access.v_requests where request_id = $1"};

constexpr db::statement select_buyer_request{"access.select_buyer_request",
    "select state, detail, at from access.v_buyer_requests where request_id = $1"};

constexpr db::statement select_audit{"access.select_audit",
    "select dry_run, state, missing, extra, wrong_expiry_count, repaired, started_at, finished_at, findings, detail"
    " from access.v_audits where request_id = $1"};

constexpr db::statement select_audits{"access.select_audits", R"(
    select course_id, dry_run, state, missing, extra, wrong_expiry_count, repaired, started_at, finished_at, null as findings, detail
    from access.v_audits where course_id = $1 order by started_at desc nulls first, finished_at desc offset $2 limit $3)"};

constexpr db::statement select_last_audits{"access.select_last_audits", R"(
    select course_id, dry_run, state, missing, extra, wrong_expiry_count, repaired, started_at, finished_at, detail,
      jsonb_path_query_array(findings, '$[*] ? (@.kind == "unreadable")') as findings
    from (select *, row_number() over (partition by course_id order by started_at desc nulls first) as ordinal
      from access.v_audits where $1::bigint[] is null or course_id = any ($1)) a
    where ordinal <= 3 order by course_id, ordinal)"};

trail_grant read_grant(const pqxx::row& row)
{
    trail_grant out;
    out.id = db::get<base::uuid>(row, "grant_id");
    out.subscription_code = db::get<std::string>(row, "subscription_code");
    out.state = db::get<grant_state>(row, "state");
    out.cause = db::get_optional<events::grant_cause>(row, "cause").value_or(out.cause);
    out.priority = db::get_optional<events::call_priority>(row, "priority").value_or(out.priority);
    out.attempts = db::get_optional<int>(row, "attempts").value_or(0);
    out.provider_reason = db::get_optional<std::string>(row, "provider_reason");
    out.next_attempt_at = db::get_optional<base::time_point>(row, "next_attempt_at");
    out.queued_at = db::get_optional<base::time_point>(row, "queued_at");
    out.requested_at = db::get_optional<base::time_point>(row, "requested_at");
    out.confirmed_at = db::get_optional<base::time_point>(row, "confirmed_at");
    out.revoked_at = db::get_optional<base::time_point>(row, "revoked_at");
    out.revoked_by = db::get_optional<std::string>(row, "revoked_by");
    out.revoke_reason = db::get_optional<std::string>(row, "revoke_reason");
    out.end_date = db::get_optional<base::time_point>(row, "end_date");
    out.videos = db::get<std::vector<std::string>>(row, "videos");
    out.has_group_code = db::get<bool>(row, "has_group_code");
    out.is_revoked = out.revoked_by.has_value();
    out.has_entitlement_ended =
        db::get_optional<revocation_kind>(row, "revocation_kind") == revocation_kind::entitlement_ended;
    out.entitled_by = db::get_optional<std::string>(row, "entitled_by").value_or("");
    return out;
}

provider_health read_provider_health(const pqxx::row& row)
{
    provider_health out;
    out.ok = db::get<bool>(row, "ok");
    out.problems = texts::phrases_from_json(db::get<std::string>(row, "problems"));
    out.last_ok_at = db::get_optional<base::time_point>(row, "last_ok_at");
    out.circuit = db::get<base::circuit_state>(row, "circuit");
    out.rate_per_second = db::get_optional<double>(row, "rate_per_second").value_or(0);
    out.pending_new_grants = db::get_optional<int>(row, "pending_new_grants").value_or(0);
    out.pending_backfill_grants = db::get_optional<int>(row, "pending_backfill_grants").value_or(0);
    out.pending_expiry_updates = db::get<int>(row, "pending_expiry_updates");
    return out;
}

boomstream_audit read_audit(const pqxx::row& row)
{
    auto out = db::read<boomstream_audit>(row);
    out.missing = db::get_optional<int>(row, "missing").value_or(0);
    out.extra = db::get_optional<int>(row, "extra").value_or(0);
    out.wrong_expiry_count = db::get_optional<int>(row, "wrong_expiry_count").value_or(0);
    out.repaired = db::get_optional<int>(row, "repaired").value_or(0);
    out.findings = db::get_optional<std::string>(row, "findings").value_or("null");
    return out;
}

} // namespace

std::vector<listed_grant> list_grants(db::transaction& tx, const grant_filter& filter)
{
    std::vector<listed_grant> out;
    for (const auto& row : tx.exec(select_grants, filter.course_id, filter.user_id, filter.lesson_id,
             filter.state, filter.cause, filter.before, filter.limit, filter.visible_courses,
             filter.provider_reason, filter.from, filter.to))
    {
        auto grant = db::read<listed_grant>(row);
        grant.grant = read_grant(row);
        grant.email = db::get_optional<std::string>(row, "email").value_or("");
        grant.boom_media = db::get_optional<std::string>(row, "boom_media").value_or("");
        out.push_back(std::move(grant));
    }
    return out;
}

std::vector<trail_grant> grants_of_lesson(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id)
{
    std::vector<trail_grant> out;
    for (const auto& r : tx.exec(select_grants_of_lesson, user_id, course_id, lesson_id))
        out.push_back(read_grant(r));
    return out;
}

std::optional<trail_decision> find_access_decision(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id)
{
    const auto rows = tx.exec(select_decision, user_id, course_id, lesson_id);
    if (rows.empty())
        return std::nullopt;
    trail_decision out;
    out.open = db::get<bool>(rows[0], "open");
    out.reason = db::get_optional<std::string>(rows[0], "reason").value_or("");
    out.by = db::get_optional<std::string>(rows[0], "by");
    out.note = db::get_optional<std::string>(rows[0], "staff_reason");
    out.message_to_student = db::get_optional<std::string>(rows[0], "message_to_student");
    out.decided_at = db::get_optional<base::time_point>(rows[0], "decided_at");
    return out;
}

std::map<std::pair<std::int64_t, std::int64_t>, manual_decision> load_manual_decisions(
    db::transaction& tx, const base::uuid& user_id)
{
    std::map<std::pair<std::int64_t, std::int64_t>, manual_decision> out;
    for (const auto& row : tx.exec(select_manual_decisions, user_id)) {
        const std::pair lesson{
            db::get<std::int64_t>(row, "course_id"), db::get<std::int64_t>(row, "lesson_id")};
        out[lesson] = {db::get<bool>(row, "open"), db::get<std::string>(row, "by"),
            db::get<std::string>(row, "staff_reason")};
    }
    return out;
}

std::map<std::int64_t, provider_health> provider_health_of_courses(db::transaction& tx)
{
    std::map<std::int64_t, provider_health> out;
    for (const auto& r : tx.exec(select_provider_health, std::nullopt))
        out.emplace(db::get<std::int64_t>(r, "course_id"), read_provider_health(r));
    return out;
}

std::optional<provider_health> provider_health_of(db::transaction& tx, std::int64_t course_id)
{
    const auto rows = tx.exec(select_provider_health, course_id);
    if (rows.empty())
        return std::nullopt;
    return read_provider_health(rows[0]);
}

std::optional<request_progress> find_grant_request(db::transaction& tx, const base::uuid& request_id)
{
    return db::read_first<request_progress>(tx.exec(select_grant_request, request_id));
}

std::optional<request_progress> find_buyer_request(db::transaction& tx, const base::uuid& request_id)
{
    return db::read_first<request_progress>(tx.exec(select_buyer_request, request_id));
}

std::optional<boomstream_audit> find_audit_request(db::transaction& tx, const base::uuid& request_id)
{
    const auto rows = tx.exec(select_audit, request_id);
    return rows.empty() ? std::nullopt : std::optional(read_audit(rows[0]));
}

std::vector<boomstream_audit> list_boomstream_audits(
    db::transaction& tx, std::int64_t course_id, int skip, int limit)
{
    std::vector<boomstream_audit> out;
    for (const auto& r : tx.exec(select_audits, course_id, skip, limit))
        out.push_back(read_audit(r));
    return out;
}

std::map<std::int64_t, std::vector<boomstream_audit>> recent_boomstream_audits(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses)
{
    std::map<std::int64_t, std::vector<boomstream_audit>> out;
    for (const auto& r : tx.exec(select_last_audits, courses))
        out[db::get<std::int64_t>(r, "course_id")].push_back(read_audit(r));
    return out;
}

} // namespace coursegate::web_gateway
