#include "storage/students/dirty_students.hpp"

#include "coursegate/db/transaction.hpp"

#include <fmt/format.h>

namespace coursegate::boomstream_grant {

namespace {

// The statement that marks the rows (user_id, rank) of `students`. It locks them in id order, so two transactions
// cannot deadlock. If a row is being processed, it waits; that worker's commit deletes the row, and it is inserted
// again here.
std::string mark_dirty_sql(std::string_view students)
{
    return fmt::format(R"(
    with marked as (
      insert into reconcile_queue as queued (user_id, rank)
      select user_id, min(rank::student_rank)
      from ({}
      ) named (user_id, rank)
      group by user_id
      order by user_id
      on conflict (user_id) do update
      set rank = excluded.rank
      where excluded.rank < queued.rank
      returning priority
    )
    select priority, count(*) as students
    from marked
    group by priority)",
        students);
}

// `offset 0` (decision 109) keeps the look-up from becoming a scan of all accounts, and the SELECTs around the lists
// let PostgreSQL keep its plan.
const std::string insert_dirty_by_stepik_id_sql = mark_dirty_sql(R"(
        select u.user_id, t.rank
        from unnest((select $1::bigint[]), (select $2::text[])) as t (stepik_user_id, rank),
          lateral (
            select user_id
            from accounts.v_users
            where stepik_user_id = t.stepik_user_id
            offset 0
          ) u)");
const db::statement insert_dirty_by_stepik_id{
    "access.insert_dirty_by_stepik_id", insert_dirty_by_stepik_id_sql};

const std::string insert_dirty_users_sql = mark_dirty_sql("select unnest($1::uuid[]), $2::text");
const db::statement insert_dirty_users{"access.insert_dirty_users", insert_dirty_users_sql};

// One statement for accounts and enrollments, so that all rows are locked in id order.
const std::string insert_dirty_students_sql = mark_dirty_sql(R"(
        select user_id, rank
        from unnest($1::uuid[], $2::text[]) as t (user_id, rank)
        union all
        select u.user_id, case when e.in_first_sweep then 'backfill' else 'single_change' end
        from unnest($3::bigint[], $4::bigint[]) as t (course_id, stepik_user_id)
        join accounts.v_users u on u.stepik_user_id = t.stepik_user_id
        join learning.v_enrollments e on e.course_id = t.course_id and e.stepik_user_id = t.stepik_user_id)");
const db::statement insert_dirty_students{"access.insert_dirty_students", insert_dirty_students_sql};

const std::string insert_dirty_course_sql = mark_dirty_sql(R"(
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
          -- The Health page counts a student as waiting for a video until the lesson is decided again.
          union
          select d.user_id
          from lesson_decisions d
          where d.course_id = $1 and d.is_undeliverable
          -- A manual grant may still wait for the end of a pause.
          union
          select r.user_id
          from requests r
          where r.course_id = $1 and r.kind = 'grant'
          -- So may a lesson that has come with a merge or a former Stepik ID.
          union
          select k.user_id
          from accounts.v_unlocks k
          where k.course_id = $1
          -- A lesson that is open to all concerns accounts that are not enrolled.
          union
          select u.user_id
          from accounts.v_users u
          where exists (
            select from catalog.v_access_rules a
            where a.course_id = $1 and a.rule = 'always'
          )
        ) concerned)");
const db::statement insert_dirty_course{
    "access.insert_dirty_course", insert_dirty_course_sql, db::plan_each_call};

// A withheld grant is one that lacks a scope that its videos need. The two halves of the union repeat the conditions of
// the partial indexes.
const std::string insert_dirty_withheld_sql = mark_dirty_sql(R"(
        select user_id, case when priority = 'fresh' then 'single_change' else 'backfill' end
        from (
          select user_id, priority, subscription_code, scopes, videos
          from grants
          where course_id = $1 and state in ('pending', 'requested', 'failed')
          union all
          select user_id, 'backfill', subscription_code, scopes, videos
          from grants
          where course_id = $1 and state = 'confirmed' and entitled_by is distinct from 'canary'
        ) g
        where subscription_code = $2 and '*' <> all (scopes) and not scopes @> videos)");
const db::statement insert_dirty_withheld{
    "access.insert_dirty_withheld", insert_dirty_withheld_sql, db::plan_each_call};

// Only students with a pending fresh grant or buyer are urgent, because only they are waiting for a video.
const std::string insert_dirty_shared_sql = mark_dirty_sql(R"(
        select user_id, case when state = 'pending' and priority = 'fresh' then 'single_change' else 'backfill' end
        from (
          select user_id, course_id, subscription_code, state, priority from grants
          union all -- a buyer can outlast the grants of its course
          select user_id, course_id, subscription_code, state, priority from buyers where state = 'live'
        ) used
        where course_id <> $1
          and exists ( -- most courses share nothing, and then no grant is read
            select from catalog.v_subscriptions own
            join catalog.v_subscriptions other using (subscription_code)
            where own.course_id = $1 and other.course_id <> $1
          )
          and (user_id, subscription_code) in (
            select user_id, subscription_code from grants where course_id = $1
            union all
            select user_id, subscription_code from buyers where course_id = $1 and state <> 'gone'
          ))");
const db::statement insert_dirty_shared{
    "access.insert_dirty_shared", insert_dirty_shared_sql, db::plan_each_call};

// Requests older than a minute are backfill, because one that lacks a prerequisite may stay pending for weeks.
const std::string insert_dirty_unfinished_sql = mark_dirty_sql(R"(
        select user_id, case when at > now() - interval '1 minute' then 'single_change' else 'backfill' end
        from requests
        where state = 'pending' and at < now() - interval '10 seconds')");
const db::statement insert_dirty_unfinished{
    "access.insert_dirty_unfinished", insert_dirty_unfinished_sql, db::plan_each_call};

const std::string insert_dirty_due_sql =
    mark_dirty_sql("select user_id, 'cohort' from students where recheck_at <= now()");
const db::statement insert_dirty_due{"access.insert_dirty_due", insert_dirty_due_sql};

const std::string insert_dirty_stale_sql = mark_dirty_sql(R"(
        select u.user_id, 'backfill'
        from accounts.v_users u
        left join students s using (user_id)
        where s.user_id is null or s.reconciled_at < now() - $1::bigint * interval '1 second'
        order by s.reconciled_at nulls first
        limit $2)");
const db::statement insert_dirty_stale{
    "access.insert_dirty_stale", insert_dirty_stale_sql, db::plan_each_call};

constexpr db::statement bump_version{"access.bump_version", R"(
    insert into course_versions as v (course_id)
    values ($1)
    on conflict (course_id) do update
    set version = v.version + 1)"};

constexpr db::statement count_by_priority{"access.count_by_priority", R"(
    select count(*) filter (where priority = 'fresh') as fresh,
      count(*) filter (where priority = 'backfill') as backfill
    from (
      select priority
      from reconcile_queue
      limit 100000
    ) d)"};

// Runs a statement of mark_dirty_sql(), and wakes the queues that have got students. Returns how many they are.
template <class... Parameters>
int mark(db::transaction& tx, const db::statement& statement, const Parameters&... parameters)
{
    int marked = 0;
    for (const auto& row : tx.exec(statement, parameters...)) {
        tx.wake_after_commit(topic_of(db::get<call_priority>(row, "priority")));
        marked += db::get<int>(row, "students");
    }
    return marked;
}

} // namespace

const db::due_condition student_is_due{
    std::chrono::seconds(2), "(select min(recheck_at) from students) <= now()"};

int mark_passes_dirty(db::transaction& tx, const std::vector<dirty_pass>& passes)
{
    std::vector<std::int64_t> ids;
    std::vector<std::string> ranks;
    for (const auto& pass : passes) {
        ids.push_back(pass.stepik_user_id);
        ranks.emplace_back(base::name_of(pass.rank));
    }
    return mark(tx, insert_dirty_by_stepik_id, ids, ranks);
}

int mark_user_dirty(db::transaction& tx, const base::uuid& user_id, student_rank rank)
{
    return mark_users_dirty(tx, {user_id}, rank);
}

int mark_users_dirty(db::transaction& tx, const std::vector<base::uuid>& user_ids, student_rank rank)
{
    return user_ids.empty() ? 0 : mark(tx, insert_dirty_users, user_ids, rank);
}

int mark_students_dirty(db::transaction& tx, const std::vector<dirty_student>& students)
{
    std::vector<base::uuid> users;
    std::vector<std::string> ranks;
    std::vector<std::int64_t> courses, stepik_ids;
    for (const auto& student : students)
        if (student.user_id == base::uuid{}) {
            courses.push_back(student.course_id);
            stepik_ids.push_back(student.stepik_user_id);
        }
        else {
            users.push_back(student.user_id);
            ranks.emplace_back(base::name_of(student.rank));
        }
    return mark(tx, insert_dirty_students, users, ranks, courses, stepik_ids);
}

int mark_course_dirty(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(bump_version, course_id);
    return mark(tx, insert_dirty_course, course_id);
}

int mark_withheld_grants_dirty(db::transaction& tx, std::int64_t course_id, const std::string& subscription)
{
    tx.exec(bump_version, course_id);
    return mark(tx, insert_dirty_withheld, course_id, subscription);
}

int mark_shared_students_dirty(db::transaction& tx, std::int64_t course_id)
{
    return mark(tx, insert_dirty_shared, course_id);
}

int mark_unfinished_dirty(db::transaction& tx)
{
    return mark(tx, insert_dirty_unfinished);
}

int mark_due_dirty(db::transaction& tx)
{
    return mark(tx, insert_dirty_due);
}

int mark_stale_dirty(db::transaction& tx, std::chrono::seconds age, int limit)
{
    return mark(tx, insert_dirty_stale, static_cast<std::int64_t>(age.count()), limit);
}

std::pair<int, int> count_dirty(db::transaction& tx)
{
    const auto rows = tx.exec(count_by_priority);
    return {db::get<int>(rows[0], "fresh"), db::get<int>(rows[0], "backfill")};
}

void wake_queue(db::transaction& tx, call_priority queue)
{
    tx.wake_after_commit(topic_of(queue));
}

} // namespace coursegate::boomstream_grant
