#include "storage/operations/failed_grants.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(failed_grant, (), (user_id, email, lesson_id, lesson_title, next_attempt_at))

namespace {

constexpr db::statement select_failure_groups{"access.select_failure_groups", R"(
    select g.course_id, coalesce(c.title, '') as title, coalesce(g.provider_reason, '') as reason,
      g.next_attempt_at is null as needs_manual_action, count(*)::int as grants, count(distinct g.user_id)::int as people,
      min(g.updated_at) as since, min(g.next_attempt_at) as next_attempt_at
    from access.v_grants g left join catalog.courses c on c.course_id = g.course_id
    where g.state = 'failed' and ($1::bigint[] is null or g.course_id = any ($1))
    group by g.course_id, c.title, 3, 4 order by grants desc, g.course_id, reason, needs_manual_action
      offset $2 limit $3)"};

constexpr db::statement select_failed{"access.select_failed", R"(
    select g.user_id, coalesce(u.email, '') as email,
      g.lesson_id, coalesce(s.lesson_title, '') as lesson_title, g.attempts, g.updated_at, g.next_attempt_at
    from access.v_grants g left join accounts.users u on u.id = g.user_id
    left join learning.v_structure s on s.course_id = g.course_id and s.lesson_id = g.lesson_id
    where g.state = 'failed' and g.course_id = $1 and coalesce(g.provider_reason, '') = $2
      and (g.next_attempt_at is null) = $3 order by g.updated_at, g.grant_id limit $4)"};

} // namespace

std::vector<failure_group> failures_by_cause(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses, int skip, int limit)
{
    std::vector<failure_group> out;
    for (const auto& row : tx.exec(select_failure_groups, courses, skip, limit)) {
        failure_group group;
        group.cause.course_id = db::get<std::int64_t>(row, "course_id");
        group.cause.reason = db::get<std::string>(row, "reason");
        group.cause.needs_action = db::get<bool>(row, "needs_manual_action");
        group.course_title = db::get<std::string>(row, "title");
        group.grants = db::get<int>(row, "grants");
        group.people = db::get<int>(row, "people");
        group.since = db::get<base::time_point>(row, "since");
        group.next_attempt_at = db::get_optional<base::time_point>(row, "next_attempt_at");
        out.push_back(std::move(group));
    }
    return out;
}

std::vector<failed_grant> list_failed_grants(db::transaction& tx, const failure_cause& cause, int limit)
{
    std::vector<failed_grant> out;
    for (const auto& row : tx.exec(select_failed, cause.course_id, cause.reason, cause.needs_action, limit)) {
        auto grant = db::read<failed_grant>(row);
        grant.attempts = db::get_optional<int>(row, "attempts").value_or(0);
        grant.since = db::get<base::time_point>(row, "updated_at");
        out.push_back(std::move(grant));
    }
    return out;
}

} // namespace coursegate::web_gateway
