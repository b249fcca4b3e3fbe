#include "storage/operations/boomstream_buyers.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(
    external_buyer, (), (email, subscription_code, lesson_titles, lessons, ends_at, user_id, name, is_single))
BOOST_DESCRIBE_STRUCT(unfinished_import, (), (email, refusal))

namespace {

constexpr db::statement select_is_at_device_limit{"access.select_is_at_device_limit", R"(
    select exists (select from access.v_exhausted_activations d join catalog.lesson_media m on m.course_id = d.course_id
        join access.v_grants g on (g.user_id, g.course_id, g.lesson_id, g.subscription_code)
          = (d.user_id, m.course_id, m.lesson_id, d.subscription_code)
      where d.user_id = $1 and d.course_id = $2 and m.lesson_id = $3 and m.part = $4
        and g.state = 'confirmed' and coalesce(d.boom_media = m.boom_media, true)) as is_at_limit)"};

constexpr db::statement select_external_buyers{"access.select_external_buyers", R"(
    select f.external_buyer_id, f.email, f.subscription_code, f.ends_at, f.is_ignored, u.id as user_id,
      concat_ws(' ', nullif(u.first_name, ''), nullif(u.last_name, '')) as name,
      l.lessons, l.is_single,
      coalesce((select string_agg(t.lesson_title, ', ') from (select distinct s.lesson_title, s.lesson_position
            from catalog.lesson_media m join catalog.courses c using (course_id)
            join learning.v_structure s on s.course_id = m.course_id and s.lesson_id = m.lesson_id
          where m.course_id = f.course_id
            and coalesce(m.subscription_code, c.default_subscription) = f.subscription_code
          order by s.lesson_position limit 3) t), '') as lesson_titles
    from access.v_external_buyers f left join accounts.students_in_scope($2, $3, $4) u on lower(u.email) = lower(f.email)
    cross join lateral (select count(distinct m.lesson_id)::int as lessons,
        exists (select from catalog.subscriptions k where k.course_id = f.course_id
          and k.subscription_code = f.subscription_code and k.kind = 'single') as is_single
      from catalog.lesson_media m join catalog.courses c using (course_id)
      where m.course_id = f.course_id and coalesce(m.subscription_code, c.default_subscription) = f.subscription_code) l
    where f.course_id = $1 and ($7::uuid is null or f.external_buyer_id = $7)
    order by u.id is null, l.lessons = 0, l.is_single and l.lessons > 1, lower(f.email), f.subscription_code offset $5 limit $6)"};

constexpr db::statement count_external{"access.count_external", R"(
    select count(*)::int as n, count(u.id)::int as matched_student_count, (count(*) filter (where f.is_ignored))::int as is_ignored
    from access.v_external_buyers f left join accounts.students_in_scope($2, $3, $4) u on lower(u.email) = lower(f.email)
    where f.course_id = $1)"};

// All requests of one import have the same requested_at, so rank 1 is the student's latest import.
constexpr db::statement select_unfinished_imports{"access.select_unfinished_imports", R"(
    select u.email, case when a.state = 'refused' then a.detail end as refusal
    from (select request_id, user_id, rank() over (partition by user_id order by requested_at desc) as place
        from accounts.requests
        where kind = 'takeover' and course_id = $1 and requested_at > now() - interval '1 day') r
      join accounts.students_in_scope($2, $3, $4) u on u.id = r.user_id
      left join access.v_buyer_requests a on a.request_id = r.request_id
    where r.place = 1 and a.state is distinct from 'done'
    order by refusal nulls first, u.email limit $5)"};

} // namespace

bool is_at_device_limit(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, std::int64_t lesson_id, int part)
{
    return db::get<bool>(
        tx.exec(select_is_at_device_limit, user_id, course_id, lesson_id, part)[0], "is_at_limit");
}

std::vector<external_buyer> external_buyers_of(db::transaction& tx, const student_scope& scope,
    std::int64_t course_id, int skip, int limit, const std::optional<base::uuid>& id)
{
    std::vector<external_buyer> out;
    for (const auto& row : tx.exec(select_external_buyers, course_id, scope.everybody, scope.courses,
             scope.creator, skip, limit, id))
    {
        auto buyer = db::read<external_buyer>(row);
        buyer.id = db::get<base::uuid>(row, "external_buyer_id");
        buyer.is_ignored = db::get<bool>(row, "is_ignored");
        out.push_back(std::move(buyer));
    }
    return out;
}

external_buyer_counts count_external_buyers(
    db::transaction& tx, const student_scope& scope, std::int64_t course_id)
{
    const auto r = tx.exec(count_external, course_id, scope.everybody, scope.courses, scope.creator);
    return {db::get<int>(r[0], "n"), db::get<int>(r[0], "matched_student_count"),
        db::get<int>(r[0], "is_ignored")};
}

std::vector<unfinished_import> unfinished_imports_of(
    db::transaction& tx, const student_scope& scope, std::int64_t course_id, int limit)
{
    return db::read_all<unfinished_import>(
        tx.exec(select_unfinished_imports, course_id, scope.everybody, scope.courses, scope.creator, limit));
}

} // namespace coursegate::web_gateway
