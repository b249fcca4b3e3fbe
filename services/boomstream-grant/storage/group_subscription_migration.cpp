#include "storage/group_subscription_migration.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "storage/dirty_students.hpp"

namespace coursegate::boomstream_grant {
namespace {

constexpr db::statement end_former{"access.end_former", R"(
    update buyers
    set due_at = now()
    where buyer_id in (
      select b.buyer_id
      from buyers b
      left join accounts.v_users u using (user_id)
      left join catalog.v_courses c using (course_id)
      where b.is_selected_for_migration
        and b.state = 'closing'
        and b.due_at > now() + interval '1 hour'
        and (
          not coalesce(u.has_code, false)
          or u.boom_code_version <> b.boom_code_version
          or c.access_until < b.ends_at
          or exists (
            select from accounts.v_student_expiries e
            where e.user_id = b.user_id and e.course_id = b.course_id and e.access_until < b.ends_at
          )
          or exists (
            select from accounts.v_course_closures k
            where k.user_id = b.user_id and k.course_id = b.course_id
          )
          or exists (
            select from grants g
            where g.user_id = b.user_id
              and g.course_id = b.course_id
              and (g.closing or g.state = 'revoked')
          )
          or exists (
            select from accounts.v_lesson_views w
            where w.user_id = b.user_id
              and w.course_id = b.course_id
              and w.last_at > b.settled_at + interval '10 seconds'
          )
        )
      for update of b skip locked
    ))"};

// A batch is a single student until a migration has been verified.
constexpr db::statement allow_migration{"access.allow_migration", R"(
    with ready as (
      select course_id,
        exists (
          select from group_migrations m
          where m.course_id = c.course_id
        ) as is_verified
      from catalog.v_courses c
      where not exists (select from accounts.v_boomstream_pause)
        and not exists (
          select from group_migrations m
          where m.course_id = c.course_id and m.is_stopped
        )
        and not exists (
          select from grants g
          where g.course_id = c.course_id
            and g.is_migration
            and g.state in ('pending', 'requested', 'failed')
        )
    ),
    waiting as (
      select b.buyer_id,
        (
          select coalesce(sum(cardinality(g.videos)), 0)
          from grants g
          where g.user_id = b.user_id and g.subscription_code = b.subscription_code
        ) as videos
      from ready r
      cross join lateral (
        select buyer_id, user_id, subscription_code
        from buyers
        where course_id = r.course_id
          and needs_migration_from_group
          and state = 'live'
          and not is_selected_for_migration
        limit case when r.is_verified then $1::int else 1 end
        for update skip locked
      ) b
    ),
    counted as (select buyer_id, sum(videos) over (order by buyer_id) - videos as before from waiting)
    update buyers b
    set is_selected_for_migration = true
    from counted c
    where b.buyer_id = c.buyer_id and c.before < $1
    returning b.user_id)"};

// The planner then withdraws the grants that these students were about to get.
constexpr db::statement cancel_migrations{"access.cancel_migrations", R"(
    update buyers
    set is_selected_for_migration = false
    where buyer_id in (
      select buyer_id
      from buyers
      where course_id in (
        select course_id
        from group_migrations
        where is_stopped
      )
        and needs_migration_from_group
        and state = 'live'
        and is_selected_for_migration
      for update skip locked
    )
    returning user_id)"};

constexpr db::statement record_verified{"access.record_verified", R"(
    insert into group_migrations (course_id, subscription_code, is_stopped)
    select course_id, subscription_code, false
    from buyers
    where buyer_id = any($1::uuid[])
    on conflict do nothing)"};

// The calls are due again, but select_due_calls holds them back. A list with pages may hide a buyer that exists.
constexpr db::statement fail_group_migrations{"access.fail_group_migrations", R"(
    with ended as (
      update buyers b
      set state = 'pending',
          request_deadline = null,
          due_at = now(),
          reason = null,
          is_uncertain = true,
          settled_at = now()
      from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, call_number)
      where b.buyer_id = t.buyer_id and b.call_number = t.call_number and b.state = 'requested'
      returning b.user_id, b.course_id, b.subscription_code, b.scope
    ),
    waiting as (
      update grants g
      set state = 'pending',
          request_deadline = null,
          updated_at = now()
      from ended e
      where g.user_id = e.user_id
        and g.subscription_code = e.subscription_code
        and e.scope = any (g.scopes)
        and g.state = 'requested'
    )
    insert into group_migrations (course_id, subscription_code, is_stopped)
    select distinct course_id, subscription_code, true
    from ended
    on conflict (course_id, subscription_code) do update
    set is_stopped = true)"};

constexpr db::statement delete_stop{
    "access.delete_stop", "delete from group_migrations where course_id = $1 and is_stopped"};

} // namespace

void retire_former_buyers(db::transaction& tx)
{
    if (tx.exec(end_former).affected_rows() > 0)
        tx.wake_after_commit(backfill_topic);
}

void start_group_migrations(db::transaction& tx, int limit)
{
    std::vector<base::uuid> students;
    for (const auto& row : tx.exec(cancel_migrations))
        students.push_back(db::get<base::uuid>(row, "user_id"));
    for (const auto& row : tx.exec(allow_migration, limit))
        students.push_back(db::get<base::uuid>(row, "user_id"));
    mark_users_dirty(tx, students, call_priority::backfill);
}

void record_verified_migrations(db::transaction& tx, const call_attempts& f)
{
    if (!f.empty())
        tx.exec(record_verified, f.ids);
}

void stop_group_migrations(db::transaction& tx, const call_attempts& f)
{
    if (f.empty())
        return;
    tx.exec(fail_group_migrations, f.ids, f.numbers);
    log::warning("Boomstream rejected a new access code during migration from a group subscription",
        {{"buyer_id", f.ids.front()}});
}

void retry_group_migrations(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(delete_stop, course_id);
}

} // namespace coursegate::boomstream_grant
