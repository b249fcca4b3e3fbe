#include "storage/operations/daily_activity.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(
    latest_pass, (), (event_id, stepik_user_id, user_id, email, name, lesson_title, lessons))

namespace {

constexpr db::statement count_studied{"learning.studied_since", R"(
    select count(distinct stepik_user_id)::int as people from learning.v_enrollments
    where course_id = any ($1::bigint[]) and last_viewed >= $2 and left_at is null and not is_teacher)"};

constexpr db::statement count_passed{"accounts.passed_since", R"(
    select count(distinct stepik_user_id)::int as people from accounts.fresh_passes
    where recorded_at >= $2 and course_id = any ($1::bigint[]))"};

constexpr db::statement select_days{"accounts.passes_per_day", R"(
    select width_bucket(recorded_at, $2::timestamptz[]) as ordinal, count(*)::int as passes from accounts.fresh_passes
    where recorded_at >= ($2::timestamptz[])[1] and course_id = any ($1::bigint[]) group by ordinal)"};

// Looks at the last 500 passes, so the cost does not grow with the log.
constexpr db::statement select_latest{"accounts.latest_passes", R"(
    select f.event_id, f.stepik_user_id, f.recorded_at, f.lessons, u.id as user_id, coalesce(u.email, '') as email,
      concat_ws(' ', nullif(u.first_name, ''), nullif(u.last_name, '')) as name,
      coalesce(nullif(s.lesson_title, ''), f.lesson_id::text) as lesson_title,
      coalesce((select g.state from access.v_grants g where g.user_id = u.id and g.course_id = f.course_id
        and g.lesson_id = f.lesson_id order by g.state = 'confirmed' desc limit 1), '') as video
    from (select * from (select distinct on (stepik_user_id) *, (count(*) over (partition by stepik_user_id
          order by recorded_at range between interval '1 hour' preceding and current row))::int as lessons
        from (select * from accounts.fresh_passes where course_id = any ($1::bigint[]) order by recorded_at desc limit 500) p
        order by stepik_user_id, recorded_at desc, event_id desc) last
      order by recorded_at desc, event_id limit $2) f
    left join accounts.users u on u.stepik_user_id = f.stepik_user_id
      and (u.stepik_id_scope_course_ids is null or f.course_id = any (u.stepik_id_scope_course_ids))
    left join learning.v_structure s on s.course_id = f.course_id and s.lesson_id = f.lesson_id
    order by f.recorded_at desc, f.event_id)"};

db::param day_starts_param(const std::vector<base::time_point>& all)
{
    return db::timestamp_array({all.begin(), all.end()});
}

} // namespace

daily_activity load_daily_activity(
    db::transaction& tx, const std::vector<std::int64_t>& courses, const std::vector<base::time_point>& days)
{
    const auto today = days.at(days.size() - 2);
    daily_activity out;
    out.studied = db::get<int>(tx.exec(count_studied, courses, today)[0], "people");
    out.passed = db::get<int>(tx.exec(count_passed, courses, today)[0], "people");
    out.passes.assign(days.size() - 1, 0);
    for (const auto& r : tx.exec(select_days, courses, day_starts_param(days))) {
        const auto ordinal = static_cast<std::size_t>(db::get<int>(r, "ordinal")); // from 1
        if (ordinal >= 1 && ordinal <= out.passes.size())
            out.passes[ordinal - 1] = db::get<int>(r, "passes");
    }
    return out;
}

std::vector<latest_pass> latest_passes(
    db::transaction& tx, const std::vector<std::int64_t>& courses, int limit)
{
    std::vector<latest_pass> out;
    for (const auto& r : tx.exec(select_latest, courses, limit)) {
        auto p = db::read<latest_pass>(r);
        p.at = db::get<base::time_point>(r, "recorded_at");
        p.video = db::get<std::string>(r, "video");
        out.push_back(std::move(p));
    }
    return out;
}

} // namespace coursegate::web_gateway
