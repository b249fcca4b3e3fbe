#include "storage/calls/bulk_calls.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::boomstream_grant {

namespace {

constexpr int lookahead = 10;
constexpr int min_bulk_size = 5;

// Reads only the head of each queue, so a burst of passes does not slow it down.
constexpr db::statement select_bulk_courses{"access.select_bulk_courses", R"(
    select course_id
    from unnest($1::bigint[]) as c (course_id)
    where $3 <= (
      select count(*) filter (where not is_for_new_pass)
      from (
        select is_for_new_pass
        from undeferred_calls u
        where u.course_id = c.course_id
        order by due_at
        limit $2
      ) head
    ))"};

// The first lesson of a purchase stays ahead of the later lessons of other purchases.
constexpr db::statement defer_calls{"access.defer_calls", R"(
    update buyers b
    set rank = case when bulk.is_for_purchase then 'first_lesson' else 'bulk' end::call_rank
    from (
      select buyer_id, is_for_purchase
      from undeferred_calls u
      join buyers locked using (buyer_id, due_at)
      where u.course_id = $1 and locked.rank = 'normal' and not is_for_new_pass
      for update of locked skip locked
    ) bulk
    where b.buyer_id = bulk.buyer_id)",
    db::plan_each_call};

} // namespace

void defer_bulk_calls(db::transaction& tx, const std::vector<std::int64_t>& course_ids)
{
    for (const auto& row : tx.exec(select_bulk_courses, course_ids, lookahead, min_bulk_size))
        tx.exec(defer_calls, db::get<std::int64_t>(row, "course_id"));
}

} // namespace coursegate::boomstream_grant
