#include "storage/dirty_students.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::boomstream_grant {

namespace {

// All statements mark students in id order, so two transactions cannot deadlock. If a row is being processed, the
// statement waits; that worker's commit deletes the row, and it is inserted again here.
// Priorities are compared as text, so max() prefers 'fresh' to 'backfill'.

// OFFSET keeps the look-up from becoming a scan of all
// accounts, and the SELECTs around the lists let PostgreSQL keep its plan. A new pass is backdated, so that it is
// reconciled before a whole cohort that was marked earlier.
constexpr db::statement insert_dirty_by_stepik_id{"access.insert_dirty_by_stepik_id", R"(
    insert into reconcile_queue as d (user_id, priority, since)
    select u.user_id, max(t.priority),
      now() - case when max(t.priority) = 'fresh' then interval '1 day' else interval '0' end
    from unnest((select $1::bigint[]), (select $2::text[])) as t (stepik_user_id, priority),
      lateral (
        select user_id
        from accounts.v_users
        where stepik_user_id = t.stepik_user_id
        offset 0
      ) u
    group by u.user_id
    order by 1
    on conflict (user_id) do update
    set priority = 'fresh',
        since = excluded.since
    where excluded.priority = 'fresh' and (d.priority = 'backfill' or d.since > excluded.since))"};

constexpr db::statement insert_dirty_users{"access.insert_dirty_users", R"(
    insert into reconcile_queue as d (user_id, priority)
    select distinct id, $2::text
    from unnest($1::uuid[]) as id
    order by 1
    on conflict (user_id) do update
    set priority = 'fresh',
        since = least(d.since, now())
    where excluded.priority = 'fresh' and (d.priority = 'backfill' or d.since > now()))"};

// One statement for accounts and enrollments, so that all rows are locked in id order.
constexpr db::statement insert_dirty_students{"access.insert_dirty_students", R"(
    insert into reconcile_queue as d (user_id, priority)
    select user_id, max(priority)
    from (
      select user_id, priority
      from unnest($1::uuid[], $2::text[]) as t (user_id, priority)
      union all
      select u.user_id, case when e.in_first_sweep then 'backfill' else 'fresh' end
      from unnest($3::bigint[], $4::bigint[]) as t (course_id, stepik_user_id)
      join accounts.v_users u on u.stepik_user_id = t.stepik_user_id
      join learning.v_enrollments e on e.course_id = t.course_id and e.stepik_user_id = t.stepik_user_id
    ) named
    group by user_id
    order by 1
    on conflict (user_id) do update
    set priority = 'fresh',
        since = least(d.since, now())
    where excluded.priority = 'fresh' and (d.priority = 'backfill' or d.since > now()))"};

constexpr db::statement insert_dirty_course{"access.insert_dirty_course", R"(
    insert into reconcile_queue as d (user_id, priority)
    select user_id, 'backfill'
    from (
      select u.user_id
      from accounts.v_users u
      join learning.v_enrollments e using (stepik_user_id)
      where e.course_id = $1
      union
      select g.user_id
      from grants g
      where g.course_id = $1
      union
      select e.user_id
      from v_entitlements e
      where e.course_id = $1
      -- A lesson that is open to all concerns accounts that are not enrolled.
      union
      select u.user_id
      from accounts.v_users u
      where exists (
        select from catalog.v_access_rules a
        where a.course_id = $1 and a.rule = 'always'
      )
    ) concerned
    order by 1
    on conflict (user_id) do update
    set priority = 'fresh'
    where d.priority = 'backfill' and excluded.priority = 'fresh')",
    db::plan_each_call};

// Such a grant lacks a scope that its videos need. The two parts repeat the conditions of the partial indexes.
constexpr db::statement insert_dirty_withheld{"access.insert_dirty_withheld", R"(
    insert into reconcile_queue as d (user_id, priority)
    select user_id, max(priority)
    from (
      select user_id, priority, subscription_code, scopes, videos
      from grants
      where course_id = $1 and state in ('pending', 'requested', 'failed')
      union all
      select user_id, 'backfill', subscription_code, scopes, videos
      from grants
      where course_id = $1 and state = 'confirmed' and entitled_by is distinct from 'canary'
    ) g
    where subscription_code = $2 and '*' <> all (scopes) and not scopes @> videos
    group by user_id
    order by 1
    on conflict (user_id) do update
    set priority = 'fresh'
    where d.priority = 'backfill' and excluded.priority = 'fresh')",
    db::plan_each_call};

constexpr db::statement bump_version{"access.bump_version", R"(
    insert into course_versions as v (course_id)
    values ($1)
    on conflict (course_id) do update
    set version = v.version + 1)"};

constexpr db::statement insert_dirty_unfinished{"access.insert_dirty_unfinished", R"(
    insert into reconcile_queue as d (user_id, priority)
    select user_id, max(priority)
    from (
      -- A request that waits for a missing prerequisite may wait for weeks.
      select user_id,
        case when at > now() - interval '1 minute' then 'fresh' else 'backfill' end as priority
      from requests
      where state = 'pending' and at < now() - interval '10 seconds'
    ) unfinished
    group by user_id
    order by 1
    on conflict (user_id) do update
    set priority = 'fresh'
    where d.priority = 'backfill' and excluded.priority = 'fresh')",
    db::plan_each_call};

// A date is due for a whole cohort at once. These marks are postdated, so that all other fresh marks go first, and a
// student who is marked for another reason leaves the cohort's place in the queue.
constexpr db::statement insert_dirty_due{"access.insert_dirty_due", R"(
    insert into reconcile_queue as d (user_id, priority, since)
    select user_id, 'fresh', now() + interval '1 day'
    from students
    where recheck_at <= now()
    order by 1
    on conflict (user_id) do update
    set priority = 'fresh'
    where d.priority = 'backfill' and excluded.priority = 'fresh')"};

constexpr db::statement insert_dirty_stale{"access.insert_dirty_stale", R"(
    insert into reconcile_queue as d (user_id, priority)
    select user_id, 'backfill'
    from (
      select u.user_id
      from accounts.v_users u
      left join students s using (user_id)
      where s.user_id is null or s.reconciled_at < now() - $1::bigint * interval '1 second'
      order by s.reconciled_at nulls first
      limit $2
    ) stale
    order by 1
    on conflict (user_id) do update
    set priority = 'fresh'
    where d.priority = 'backfill' and excluded.priority = 'fresh')",
    db::plan_each_call};

constexpr db::statement count_by_priority{"access.count_by_priority", R"(
    select count(*) filter (where priority = 'fresh') as fresh,
      count(*) filter (where priority = 'backfill') as backfill
    from (
      select priority
      from reconcile_queue
      limit 100000
    ) d)"};

int wake_workers_if_marked(db::transaction& tx, const pqxx::result& rows, bool fresh, bool backfill)
{
    if (rows.affected_rows() > 0) {
        if (fresh)
            tx.wake_after_commit(fresh_topic);
        if (backfill)
            tx.wake_after_commit(backfill_topic);
    }
    return static_cast<int>(rows.affected_rows());
}

} // namespace

const db::due_condition student_is_due{
    std::chrono::seconds(2), "(select min(recheck_at) from students) <= now()"};

int mark_passes_dirty(db::transaction& tx, const std::vector<dirty_pass>& passes)
{
    std::vector<std::int64_t> ids;
    std::vector<std::string> priorities;
    bool fresh = false, backfill = false;
    for (const auto& pass : passes) {
        ids.push_back(pass.stepik_user_id);
        priorities.emplace_back(base::name_of(pass.priority));
        (pass.priority == call_priority::fresh ? fresh : backfill) = true;
    }
    return wake_workers_if_marked(tx, tx.exec(insert_dirty_by_stepik_id, ids, priorities), fresh, backfill);
}

int mark_user_dirty(db::transaction& tx, const base::uuid& user_id, call_priority priority)
{
    return mark_users_dirty(tx, {user_id}, priority);
}

int mark_users_dirty(db::transaction& tx, const std::vector<base::uuid>& user_ids, call_priority priority)
{
    if (user_ids.empty())
        return 0;
    return wake_workers_if_marked(tx, tx.exec(insert_dirty_users, user_ids, priority),
        priority == call_priority::fresh, priority == call_priority::backfill);
}

int mark_students_dirty(db::transaction& tx, const std::vector<dirty_student>& students)
{
    std::vector<base::uuid> users;
    std::vector<std::string> priorities;
    std::vector<std::int64_t> courses, stepik_ids;
    for (const auto& student : students)
        if (student.user_id == base::uuid{}) {
            courses.push_back(student.course_id);
            stepik_ids.push_back(student.stepik_user_id);
        }
        else {
            users.push_back(student.user_id);
            priorities.emplace_back(base::name_of(student.priority));
        }
    return wake_workers_if_marked(
        tx, tx.exec(insert_dirty_students, users, priorities, courses, stepik_ids), true, true);
}

int mark_course_dirty(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(bump_version, course_id);
    return wake_workers_if_marked(tx, tx.exec(insert_dirty_course, course_id), false, true);
}

int mark_withheld_grants_dirty(db::transaction& tx, std::int64_t course_id, const std::string& subscription)
{
    tx.exec(bump_version, course_id);
    return wake_workers_if_marked(tx, tx.exec(insert_dirty_withheld, course_id, subscription), true, true);
}

int mark_unfinished_dirty(db::transaction& tx)
{
    return wake_workers_if_marked(tx, tx.exec(insert_dirty_unfinished), true, true);
}

int mark_due_dirty(db::transaction& tx)
{
    return wake_workers_if_marked(tx, tx.exec(insert_dirty_due), true, false);
}

int mark_stale_dirty(db::transaction& tx, std::chrono::seconds age, int limit)
{
    return wake_workers_if_marked(
        tx, tx.exec(insert_dirty_stale, static_cast<std::int64_t>(age.count()), limit), false, true);
}

std::pair<int, int> count_dirty(db::transaction& tx)
{
    const auto rows = tx.exec(count_by_priority);
    return {db::get<int>(rows[0], "fresh"), db::get<int>(rows[0], "backfill")};
}

} // namespace coursegate::boomstream_grant
