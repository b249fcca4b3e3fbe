#include "storage/lock_moves.hpp"

#include "coursegate/db/transaction.hpp"
#include "storage/dirty_students.hpp"

namespace coursegate::boomstream_grant {
namespace {

constexpr db::statement end_former{"access.end_former_buyers", R"(
    update buyers set due_at = now() where buyer_id in (
      select b.buyer_id from buyers b left join accounts.v_users u using (user_id) left join catalog.v_courses c using (course_id)
      where b.may_move and b.state = 'closing' and b.due_at > now() + interval '1 hour'
        and (not coalesce(u.has_code, false) or u.code_version <> b.code_version or c.access_until < b.ends_at
          or exists (select from grants g where g.user_id = b.user_id and g.course_id = b.course_id
            and (g.closing or g.state = 'revoked'))
          or exists (select from accounts.v_watched w where w.user_id = b.user_id and w.course_id = b.course_id
            and w.last_at > b.settled_at + interval '10 seconds'))
      for update of b skip locked))"};

// Only the course's first batch is a single student. A course waits while a lock of it is being made.
constexpr db::statement let_move{"access.let_buyers_move", R"(
    with groups as (
      select course_id, former_code from locks l where purpose = 'students' and is_wanted and ready_at is not null
        and not exists (select from accounts.v_boomstream_pause)
      group by course_id, former_code
      having not exists (select from locks o where o.course_id = l.course_id and o.purpose = 'students' and o.is_wanted
          and o.ready_at is null and o.problem is null)
        and not exists (select from grants g where g.course_id = l.course_id and g.moves
          and g.state in ('wanted', 'asked', 'failed'))),
    waiting as (
      select b.buyer_id, (select count(*) from grants g where g.user_id = b.user_id
          and g.subscription_code = f.former_code) as videos
      from groups f cross join lateral (select buyer_id, user_id from buyers
        where subscription_code = f.former_code and course_id = f.course_id and state = 'live' and not may_move
        limit case when exists (select from buyers o where o.subscription_code = f.former_code and o.may_move)
          then $1::int else 1 end for update skip locked) b),
    counted as (select buyer_id, sum(videos) over (order by buyer_id) - videos as before from waiting)
    update buyers b set may_move = true from counted c where b.buyer_id = c.buyer_id and c.before < $1
    returning b.user_id)"};

} // namespace

void end_former_buyers(db::transaction& tx)
{
    if (tx.exec(end_former).affected_rows() > 0)
        tx.wake_after_commit(backfill_topic);
}

void move_buyers_to_locks(db::transaction& tx, int at_once)
{
    std::vector<base::uuid> students;
    for (const auto& row : tx.exec(let_move, at_once))
        students.push_back(db::get<base::uuid>(row, "user_id"));
    mark_users(tx, students, lane::backfill);
}

} // namespace coursegate::boomstream_grant
