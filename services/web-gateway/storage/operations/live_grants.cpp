#include "storage/operations/live_grants.hpp"

#include "storage/person_search.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(live_grant, (),
    (grant_id, user_id, email, course_id, course_title, lesson_id, lesson_title, state, cause, priority,
        provider_reason, revoke_reason, earliest_passed_at, seen_at, queued_at, requested_at, confirmed_at,
        notified_at, updated_at, is_video_broken))
BOOST_DESCRIBE_STRUCT(latency_percentiles, (), (bar, count, is_sample, p50, p95, p99))

namespace {

// The newest first. With $11: these grants alone, the last changed first. "u.id is not null" makes a
// search an inner join, which starts from the people if few match, and from the newest grants if many do.
// An author finds the recipient of a gift only by email, not by name, until the gift is accepted.
// `offset 0` keeps the planner from hashing all videos instead of looking up one lesson's (decision 109).
constexpr db::statement select_live_grants{"access.select_live_grants", R"(
    select g.*, coalesce(u.email, '') as email,
      coalesce(c.title, '') as course_title, coalesce(s.lesson_title, '') as lesson_title,
      (select min(notified_at) from telegram.v_notifications n where n.user_id = g.user_id
        and n.course_id = g.course_id and n.lesson_id = g.lesson_id) as notified_at,
      exists (select from catalog.lesson_media m join access.v_video_statuses using (course_id, boom_media)
        where (m.course_id, m.lesson_id) = (g.course_id, g.lesson_id)
          and status in ('missing', 'not_in_subscription') offset 0) as is_video_broken
    from access.v_grants g left join accounts.users u on u.id = g.user_id
    left join catalog.courses c on c.course_id = g.course_id
    left join learning.v_structure s on s.course_id = g.course_id and s.lesson_id = g.lesson_id
    where ($1::bigint[] is null or g.course_id = any ($1)) and ($2::bigint is null or g.course_id = $2)
      and ($3::bigint is null or g.lesson_id = $3) and ($4::text is null or (u.id is not null and (
        accounts.search_matches(u.search_key, $4) and ($1 is null or u.key_without_username is null
            or accounts.search_matches(u.key_without_username, $4) or accounts.sees_contact_details(u, $1, ''))
          or u.id = any ((select accounts.find_by_stepik_id(
            case when $4 ~ '^[0-9]{1,18}$' then $4::bigint end, $1 is null, coalesce($1, '{}'), ''))::uuid[]))
        and ($1 is null or accounts.search_matches(accounts.search_key(u.email), $4)
          or exists (select from accounts.contacts_among(array[u.id], false, $1, '')))))
      and ($5::text is null or g.state = $5) and ($6::text is null or g.cause = $6)
      and ($7::timestamptz is null or g.confirmed_at >= $7) and ($8::timestamptz is null or g.confirmed_at < $8)
      and ($9::uuid is null or g.grant_id < $9) and ($11::uuid[] is null or g.grant_id = any ($11))
    order by case when $11 is not null then g.updated_at end desc nulls last, g.grant_id desc limit $10)",
    db::keep_plan({1, 2, 3, 4, 5, 6, 7, 8, 10})};

constexpr db::statement select_affected{"access.select_affected", R"(
    select unnest($1::uuid[]) as grant_id
    union select g.grant_id from unnest($2::bigint[], $3::bigint[], $4::bigint[]) as p (course_id, lesson_id, stepik_user_id)
      join accounts.users u on u.stepik_user_id = p.stepik_user_id
      join access.v_grants g on g.user_id = u.id and g.course_id = p.course_id and g.lesson_id = p.lesson_id
    union select g.grant_id from unnest($5::uuid[], $6::bigint[], $7::bigint[]) as n (user_id, course_id, lesson_id)
      join access.v_grants g using (user_id, course_id, lesson_id))"};

// $4 bounds the rows of each course and interval, so the cost does not grow with the school.
constexpr db::statement select_unlock_times{"access.select_unlock_times", R"(
    with took as (select ordinal - 1 as bar, g.seconds, g.nth_latest
      from catalog.courses c cross join generate_series(1, cardinality($1::timestamptz[]) - 1) ordinal
      cross join lateral (select extract(epoch from confirmed_at - earliest_passed_at)::double precision as seconds,
          row_number() over (order by confirmed_at desc rows unbounded preceding) as nth_latest
        from access.v_grants where course_id = c.course_id and priority = 'fresh' and earliest_passed_at is not null
          and confirmed_at >= ($1::timestamptz[])[ordinal] and confirmed_at < ($1::timestamptz[])[ordinal + 1]
        order by confirmed_at desc limit $4) g
      where ($2::bigint[] is null or c.course_id = any ($2)) and ($3::bigint is null or c.course_id = $3))
    select coalesce(bar, -1) as bar, count(*)::int as count, max(nth_latest) = $4 as is_sample,
      percentile_disc(0.5) within group (order by seconds) as p50,
      percentile_disc(0.95) within group (order by seconds) as p95,
      percentile_disc(0.99) within group (order by seconds) as p99
    from took group by grouping sets ((), (bar)) having count(*) > 0 order by 1)",
    db::keep_plan({2, 3, 4})};

} // namespace

std::vector<live_grant> find_grants(
    db::transaction& tx, const live_filter& filter, const std::optional<base::uuid>& before, int limit)
{
    if (filter.student)
        set_search_timeout(tx);
    return db::read_all<live_grant>(
        tx.exec(select_live_grants, filter.visible_courses, filter.course_id, filter.lesson_id,
            filter.student, filter.state, filter.cause, filter.from, filter.to, before, limit, std::nullopt));
}

std::vector<live_grant> find_affected_grants(
    db::transaction& tx, const live_filter& filter, const affected_grants& affected)
{
    std::vector<std::int64_t> courses, lessons, students;
    for (const auto& pass : affected.passes) {
        courses.push_back(pass.course_id);
        lessons.push_back(pass.lesson_id);
        students.push_back(pass.stepik_user_id);
    }
    std::vector<base::uuid> notified_users;
    std::vector<std::int64_t> notified_courses, notified_lessons;
    for (const auto& notification : affected.notifications) {
        notified_users.push_back(notification.user_id);
        notified_courses.push_back(notification.course_id);
        notified_lessons.push_back(notification.lesson_id);
    }
    const auto ids = db::column<base::uuid>(tx.exec(select_affected, affected.ids, courses, lessons, students,
                                                notified_users, notified_courses, notified_lessons),
        "grant_id");
    return db::read_all<live_grant>(tx.exec(select_live_grants, filter.visible_courses, filter.course_id,
        filter.lesson_id, filter.student, filter.state, filter.cause, filter.from, filter.to, std::nullopt,
        static_cast<int>(ids.size()), ids));
}

std::vector<latency_percentiles> load_unlock_latency(db::transaction& tx, const live_filter& filter,
    const std::vector<base::time_point>& bounds, std::int64_t max_unlocks_measured)
{
    return db::read_all<latency_percentiles>(
        tx.exec(select_unlock_times, db::timestamp_array({bounds.begin(), bounds.end()}),
            filter.visible_courses, filter.course_id, max_unlocks_measured / std::ssize(bounds)));
}

} // namespace coursegate::web_gateway
