#include "storage/lock_moves.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "storage/dirty_students.hpp"

namespace coursegate::boomstream_grant {
namespace {

constexpr db::statement end_former{"access.end_former_buyers", R"(
    update buyers set due_at = now() where buyer_id in (
      select b.buyer_id from buyers b left join accounts.v_users u using (user_id) left join catalog.v_courses c using (course_id)
      where b.may_move and b.state = 'closing' and b.due_at > now() + interval '1 hour'
        and (not coalesce(u.has_code, false) or u.code_version <> b.code_version or c.access_until < b.ends_at
          or exists (select from accounts.v_student_ends e where e.user_id = b.user_id and e.course_id = b.course_id
            and e.access_until < b.ends_at)
          or exists (select from grants g where g.user_id = b.user_id and g.course_id = b.course_id
            and (g.closing or g.state = 'revoked'))
          or exists (select from accounts.v_watched w where w.user_id = b.user_id and w.course_id = b.course_id
            and w.last_at > b.settled_at + interval '10 seconds'))
      for update of b skip locked))"};

// A batch is a single student until a move was read back. A course waits while a lock of it is being made.
constexpr db::statement let_move{"access.let_buyers_move", R"(
    with groups as (
      select course_id, former_code from locks l where purpose = 'students' and is_wanted and ready_at is not null
        and not exists (select from accounts.v_boomstream_pause)
      group by course_id, former_code
      having not exists (select from locks o where o.course_id = l.course_id and o.purpose = 'students' and o.is_wanted
          and (o.ready_at is null and o.problem is null or o.problem = 'move_failed'))
        and not exists (select from grants g where g.course_id = l.course_id and g.moves
          and g.state in ('wanted', 'asked', 'failed'))),
    waiting as (
      select b.buyer_id, (select count(*) from grants g where g.user_id = b.user_id
          and g.subscription_code = f.former_code) as videos
      from groups f cross join lateral (select buyer_id, user_id from buyers
        where subscription_code = f.former_code and course_id = f.course_id and state = 'live' and not may_move
        limit case when exists (select from locks o where o.course_id = f.course_id and o.has_moved_buyer)
          then $1::int else 1 end for update skip locked) b),
    counted as (select buyer_id, sum(videos) over (order by buyer_id) - videos as before from waiting)
    update buyers b set may_move = true from counted c where b.buyer_id = c.buyer_id and c.before < $1
    returning b.user_id)"};

// The planner then withdraws the grants that these students were about to get in locks.
constexpr db::statement call_off{"access.call_off_lock_moves", R"(
    update buyers set may_move = false where buyer_id in (select buyer_id from buyers
      where (course_id, subscription_code) in (select course_id, former_code from locks where course_id in (
        select course_id from locks where problem = 'move_failed' and is_wanted))
        and state = 'live' and may_move for update skip locked)
    returning user_id)"};

constexpr db::statement note_lock_move{"access.note_moved_to_lock", R"(
    update locks l set has_moved_buyer = true from buyers b
    where b.buyer_id = any($1::uuid[]) and l.course_id = b.course_id and l.subscription_code = b.subscription_code
      and not l.has_moved_buyer
      and not exists (select from locks o where o.course_id = l.course_id and o.problem = 'move_failed' and o.is_wanted))"};

// The calls are due again, but select_due_calls holds them back.
constexpr db::statement fail_lock_moves{"access.stop_lock_moves", R"(
    with ended as (update buyers b set state = 'wanted', asked_until = null, due_at = now(), reason = null, settled_at = now()
        from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, flight)
        where b.buyer_id = t.buyer_id and b.flight = t.flight and b.state = 'asked'
        returning b.user_id, b.course_id, b.subscription_code),
      waiting as (update grants g set state = 'wanted', asked_until = null, changed_at = now() from ended e
        where g.user_id = e.user_id and g.subscription_code = e.subscription_code and g.state = 'asked'),
      refusing as (select lock_id from locks join ended using (course_id, subscription_code))
    update locks set has_moved_buyer = false, problem = case when lock_id in (table refusing) then 'move_failed' else problem end
    where course_id in (select course_id from ended) and (has_moved_buyer or lock_id in (table refusing)))"};

} // namespace

void end_former_buyers(db::transaction& tx)
{
    if (tx.exec(end_former).affected_rows() > 0)
        tx.wake_after_commit(backfill_topic);
}

void move_buyers_to_locks(db::transaction& tx, int at_once)
{
    std::vector<base::uuid> students;
    for (const auto& row : tx.exec(call_off))
        students.push_back(db::get<base::uuid>(row, "user_id"));
    for (const auto& row : tx.exec(let_move, at_once))
        students.push_back(db::get<base::uuid>(row, "user_id"));
    mark_users(tx, students, lane::backfill);
}

void note_moved_to_lock(db::transaction& tx, const flights& f)
{
    if (!f.empty())
        tx.exec(note_lock_move, f.ids);
}

void stop_lock_moves(db::transaction& tx, const flights& f)
{
    if (f.empty())
        return;
    tx.exec(fail_lock_moves, f.ids, f.numbers);
    log::warning("Boomstream did not take an older student's code in a lock", {{"buyer_id", f.ids.front()}});
}

} // namespace coursegate::boomstream_grant
