#include "storage/operations/daily_activity.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(daily_activity, (), (studied, passed))
BOOST_DESCRIBE_STRUCT(enrollment_count, (), (people, is_exact))
BOOST_DESCRIBE_STRUCT(recent_unlock, (), (grant_id, user_id, email, lesson_title, state, at))

namespace {

constexpr db::statement count_active{"accounts.count_active", R"(
    select (select count(distinct stepik_user_id)::int from accounts.v_counted_enrollments
        where course_id = any ($1::bigint[]) and last_viewed >= $2) as studied,
      (select count(distinct stepik_user_id)::int from accounts.fresh_passes
        where recorded_at >= $2 and course_id = any ($1)) as passed)"};

// Counts distinct people up to 2,000 enrollments. Beyond that it adds up the courses' stored counts, which is cheaper.
constexpr db::statement select_enrollment_count{"learning.select_enrollment_count", R"(
    select count(*) < 2000 as is_exact, case when count(*) < 2000 then count(distinct stepik_user_id)
      else greatest(count(*), (select sum(students) from learning.v_course_health where course_id = any ($1::bigint[])))
      end::bigint as people
    from (select stepik_user_id from accounts.v_counted_enrollments where course_id = any ($1::bigint[]) limit 2000) e)",
    db::keep_plan()};

constexpr db::statement select_passes_per_day{"accounts.select_passes_per_day", R"(
    select width_bucket(recorded_at, $2::timestamptz[]) as ordinal, count(*)::int as passes from accounts.fresh_passes
    where recorded_at >= ($2::timestamptz[])[1] and course_id = any ($1::bigint[]) group by ordinal)"};

// Looks at a few hundred grants of each course, so the cost does not grow with the school.
// `offset 0` makes the planner look up each grant's account instead of joining all accounts (decision 109).
constexpr db::statement select_recent_unlocks{"access.select_recent_unlocks", R"(
    select g.grant_id, g.user_id, g.at, coalesce(u.email, '') as email,
      coalesce((select nullif(lesson_title, '') from learning.v_structure s
        where (s.course_id, s.lesson_id) = (g.course_id, g.lesson_id)), g.lesson_id::text) as lesson_title,
      coalesce((select min(case status when 'processing' then 'pending' else 'failed' end)
        from catalog.lesson_media m join access.v_video_statuses using (course_id, boom_media)
        where (m.course_id, m.lesson_id) = (g.course_id, g.lesson_id)
          and status in ('missing', 'not_in_subscription', 'processing')), g.state) as state
    from (select * from (select distinct on (user_id) * from unnest($1::bigint[]) c (course_id) cross join lateral (
          (select grant_id, user_id, lesson_id, state, confirmed_at as at from access.v_grants
            where course_id = c.course_id and confirmed_at is not null order by confirmed_at desc limit 200)
          union all
          (select grant_id, user_id, lesson_id, state, coalesce(queued_at, updated_at) from access.v_grants
            where course_id = c.course_id and state in ('pending', 'requested', 'failed') order by priority desc limit 200)) recent
        where state <> 'revoked' and at is not null order by user_id, at desc, grant_id desc) latest
      order by at desc, grant_id limit $2) g
    cross join lateral (select * from accounts.users where id = g.user_id and deleted_at is null offset 0) u
    order by g.at desc, g.grant_id)",
    db::keep_plan({2})};

db::param day_starts_param(const std::vector<base::time_point>& all)
{
    return db::timestamp_array({all.begin(), all.end()});
}

} // namespace

daily_activity load_daily_activity(
    db::transaction& tx, const std::vector<std::int64_t>& courses, const std::vector<base::time_point>& days)
{
    const auto today = days.at(days.size() - 2);
    auto out = db::read<daily_activity>(tx.exec(count_active, courses, today)[0]);
    out.passes.assign(days.size() - 1, 0);
    for (const auto& row : tx.exec(select_passes_per_day, courses, day_starts_param(days))) {
        const auto ordinal = static_cast<std::size_t>(db::get<int>(row, "ordinal")); // from 1
        if (ordinal >= 1 && ordinal <= out.passes.size())
            out.passes[ordinal - 1] = db::get<int>(row, "passes");
    }
    return out;
}

enrollment_count count_enrolled(db::transaction& tx, const std::vector<std::int64_t>& courses)
{
    return db::read<enrollment_count>(tx.exec(select_enrollment_count, courses)[0]);
}

std::vector<recent_unlock> list_recent_unlocks(
    db::transaction& tx, const std::vector<std::int64_t>& courses, int limit)
{
    return db::read_all<recent_unlock>(tx.exec(select_recent_unlocks, courses, limit));
}

} // namespace coursegate::web_gateway
