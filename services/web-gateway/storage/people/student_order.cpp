#include "storage/people/student_order.hpp"

#include "storage/person_search.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/input/url_ids.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// `shown` is the course that select_people chooses. The counts are those of accounts.course_progress(), which is too slow
// to call for everybody. The planner knows the column $7, and drops what the other columns would read.
// Inlined, the estimated cost of `listed` would hide that of the join, and a nested loop would look as good as any.
constexpr db::statement select_sorted_contacts{"accounts.select_sorted_contacts", R"(
    with contacts as not materialized (select id, email, nullif(trim(first_name || ' ' || last_name), '') as name
      from accounts.listed_students_in_scope($1, $2, $3, $4::text, $5)),
    listed as materialized (select *, id as contact_id from contacts where $6::uuid[] is null
      union all
      select u.id, u.email, c.name, c.id from unnest($6) a (id) join accounts.users u using (id) left join contacts c using (id)
      where $6 is not null and ($4 is null or c.id is not null)),
    shown as (select distinct on (e.user_id) e.user_id, e.course_id, e.stepik_user_id, e.last_viewed
      from accounts.v_course_students e left join accounts.at_risk_students n
        on (n.risk_type, n.course_id, n.stepik_user_id) = ('stuck', e.course_id, e.stepik_user_id)
      where e.course_id = any ($11::bigint[]) and not e.is_teacher
      order by e.user_id, n.course_id is null, e.last_viewed desc nulls last, e.is_enrolled desc, e.course_id)
    select id from (select l.id,
        case $7::text when 'name' then coalesce(l.name, l.email)
          when 'email' then case when l.email not like '%.invalid' then l.email end end collate "und-x-icu" as text_key,
        case $7 when 'seen' then date_part('epoch', s.last_viewed)
          when 'progress' then case when s.stepik_user_id is not null then (select count(*) from learning.v_lesson_state p
              where (p.course_id, p.stepik_user_id) = (s.course_id, s.stepik_user_id) and p.passed
                and p.lesson_id <> all (array(select lesson_id from learning.v_structure where course_id = any ($11)
                  group by lesson_id having bool_and(is_removed or gradable_steps = 0))))
            when s.user_id is not null then (select count(*) from accounts.v_watched_lessons w
              where (w.course_id, w.user_id) = (s.course_id, s.user_id)) end end as number_key
      from listed l left join shown s on s.user_id = l.contact_id) keyed
    order by case when $8 then text_key end desc nulls last, text_key, case when $8 then -number_key else number_key end, id desc
    limit $9 offset $10)",
    db::plan_each_call};

} // namespace

std::vector<student_list_item> list_sorted_students(db::transaction& tx, const student_scope& scope,
    const std::vector<std::int64_t>& courses, const student_list_filter& filter, contact_order order,
    int skipped)
{
    std::optional<std::string> pattern;
    if (!filter.search.empty()) {
        set_search_timeout(tx);
        pattern = filter.search;
    }
    const auto page = db::column<base::uuid>(
        tx.exec(select_sorted_contacts, scope.everybody, scope.courses, scope.creator, pattern,
            input::parse_stepik_id(filter.search, input::stepik_entity::user).value, filter.among,
            std::string(base::name_of(order.column)), order.is_descending, filter.limit, skipped, courses),
        "id");
    auto out = list_students(tx, scope, courses, {.among = page, .limit = filter.limit});
    std::ranges::sort(
        out, {}, [&](const student_list_item& student) { return std::ranges::find(page, *student.user_id); });
    return out;
}

} // namespace coursegate::web_gateway
