#include "storage/student/live_update_queries.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(page_subscriber, (), (stepik_user_id, courses, has_news))

namespace {

const std::vector<std::string> ignored_event_types{
    "audit_requested", "audit_completed", "boom_code_rotated", "notification_sent", "notification_requested"};

// A page's age was measured before its request, so a few extra seconds cover the time in transit. A page
// older than ten minutes counts as out of date without a check.
constexpr db::statement select_page_subscriber{"accounts.select_page_subscriber", R"(
    select u.stepik_user_id, its.courses,
      r.age > 600 or r.age > 0 and exists (select from accounts.event_log f
        where (f.user_id = r.user_id or f.stepik_user_id = u.stepik_user_id
            or f.course_id = any (its.courses) and f.stepik_user_id is null and f.user_id is null)
          and f.recorded_at > now() - make_interval(secs => r.age + 5) and f.type <> all ($3::text[])
      ) as has_news
    from (values ($1::uuid, $2::bigint)) as r (user_id, age)
    left join accounts.v_students u on u.user_id = r.user_id
    cross join lateral (select array(select c.course_id from catalog.courses c
      where exists (select from accounts.v_user_enrollments e where e.course_id = c.course_id and e.user_id = $1)
        or exists (select from access.v_grants g where g.course_id = c.course_id and g.user_id = r.user_id)
    ) as courses) its)"};

constexpr db::statement select_ended_sessions{"accounts.select_ended_sessions", R"(
    select asked.session_id from unnest($1::uuid[]) as asked (session_id)
    where not exists (select from accounts.sessions s
      where s.session_id = asked.session_id and s.expires_at > now()))"};

constexpr db::statement upsert_online_students{"accounts.upsert_online_students", R"(
    with gone as (delete from accounts.online_students where until < now() - interval '1 minute' and gateway <> $1)
    insert into accounts.online_students values ($1, $2, now() + interval '15 seconds')
    on conflict (gateway) do update set stepik_user_ids = excluded.stepik_user_ids, until = excluded.until)"};

} // namespace

page_subscriber load_page_subscriber(db::transaction& tx, const base::uuid& user_id, std::int64_t age)
{
    return db::read<page_subscriber>(
        tx.exec(select_page_subscriber, user_id, age, ignored_event_types).at(0));
}

bool affects_student_pages(std::string_view event_type)
{
    return std::find(ignored_event_types.begin(), ignored_event_types.end(), event_type) ==
           ignored_event_types.end();
}

std::vector<base::uuid> ended_sessions(db::transaction& tx, const std::vector<base::uuid>& sessions)
{
    return db::column<base::uuid>(tx.exec(select_ended_sessions, sessions), "session_id");
}

void record_online_students(
    db::transaction& tx, const std::string& gateway, const std::vector<std::int64_t>& stepik_user_ids)
{
    tx.exec(upsert_online_students, gateway, stepik_user_ids);
}

} // namespace coursegate::web_gateway
