#include "storage/operations/expiry_calendar.hpp"

#include "coursegate/db/rows.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(access_expiry, (), (day, at, course_id, course_title, kind, cause, people))

namespace {

// An end at midnight belongs to the day before, as in texts::within_last_day().
constexpr db::statement select_expiries{"accounts.select_expiries", R"(
    with courses as (select course_id, coalesce(nullif(title, ''), course_id::text) as course_title, access_until
      from catalog.courses where $1::boolean or course_id = any ($2::bigint[])),
    ends as (
      select 'course' as kind, '' as cause, g.user_id, c.course_id, c.access_until as until from courses c
      left join lateral (select distinct user_id from access.v_grants
        where course_id = c.course_id and state = 'confirmed'
        except select user_id from catalog.extended_access where course_id = c.course_id) g on true
      where c.access_until > $4 and ($8::timestamptz is null or c.access_until <= $8)
      union all select kind, cause, user_id, course_id, until from accounts.personal_access_ends join courses using (course_id)
      where until > $4),
    days as (
      select to_char((until - interval '1 second') at time zone $5, 'YYYY-MM-DD') as day, min(until) as at, course_id, kind,
        cause, count(distinct user_id)::int as people, array_agg(user_id) filter (where kind <> 'course') as user_ids
      from ends where until <= coalesce($8, '2200-01-01')
      group by 1, course_id, kind, cause order by 1, course_id, kind, cause limit $6)
    select day, at, course_id, course_title, kind, cause, people,
      (select coalesce(json_agg(json_build_array(id, name, email)), '[]') from (
        select id, concat_ws(' ', nullif(first_name, ''), nullif(last_name, '')) as name, email
        from accounts.students_in_scope($1, $2, $3) where id = any (user_ids) order by 2, 3 limit $7) u) as named
    from days join courses using (course_id) order by day, course_id, kind, cause)",
    db::keep_plan({1, 2, 6, 7})};

} // namespace

std::vector<access_expiry> list_expiries(
    db::transaction& tx, const student_scope& scope, const expiry_filter& filter)
{
    std::vector<access_expiry> out;
    for (const auto& r : tx.exec(select_expiries, scope.everybody, scope.courses, scope.creator, filter.from,
             filter.time_zone, filter.limit, filter.names, filter.to))
    {
        auto& e = out.emplace_back(db::read<access_expiry>(r));
        for (const auto& p : nlohmann::json::parse(db::get<std::string>(r, "named")))
            e.named.push_back({base::parse_uuid(p[0].get<std::string>()).value(), p[1].get<std::string>(),
                p[2].get<std::string>()});
    }
    return out;
}

} // namespace coursegate::web_gateway
