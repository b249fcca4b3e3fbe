#include "storage/operations/waiting_counts.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement claim_waiting_count{"catalog.claim_waiting_count", R"(
    update catalog.waiting_counts_run set counted_at = now()
    where is_singleton = (select is_singleton from catalog.waiting_counts_run
      where counted_at < now() - interval '30 seconds' for update skip locked))"};

constexpr db::statement delete_waiting_counts{
    "catalog.delete_waiting_counts", "delete from catalog.waiting_counts"};

constexpr db::statement insert_waiting_counts{"catalog.insert_waiting_counts", R"(
    insert into catalog.waiting_counts
    select course_id, kind, videos, without_grant, queued, overdue, students, since,
      left(array_to_string(array(select coalesce(nullif(s.lesson_title, ''), id::text)
        from unnest(lesson_ids) id left join learning.v_structure s on (s.course_id, s.lesson_id) = (counted.course_id, id)
        order by s.module_position, s.lesson_position), '; '), 300),
      error
    from (select course_id, coalesce(kind, '') as kind, count(*) as videos,
        count(*) filter (where not has_grant) as without_grant, count(*) filter (where state = 'queued') as queued,
        count(*) filter (where state = 'overdue') as overdue, count(distinct user_id) as students, min(since) as since,
        array_agg(distinct lesson_id) as lesson_ids, mode() within group (order by error) as error
      from catalog.waiting_students group by 1, 2) counted)"};

} // namespace

const db::due_condition waiting_count_is_due{std::chrono::seconds(2),
    "(select counted_at from catalog.waiting_counts_run) < now() - interval '30 seconds'"};

void count_waiting_students(db::transaction& tx)
{
    if (tx.exec(claim_waiting_count).affected_rows() == 0)
        return;
    tx.exec(delete_waiting_counts);
    tx.exec(insert_waiting_counts);
}

} // namespace coursegate::web_gateway
