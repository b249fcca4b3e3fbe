#include "storage/people/student_list.hpp"

#include "storage/person_search.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/input/url_ids.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(progress_summary, (), (passed, lessons, counts_videos, last_viewed))
BOOST_DESCRIBE_STRUCT(student_list_item, (), (name, email, stepik_user_id))
BOOST_DESCRIBE_STRUCT(segment_counts, (), (stuck, away, without_account))
BOOST_DESCRIBE_STRUCT(stuck_student, (),
    (email, name, course_id, module_id, lesson_id, lesson_title, steps_passed, steps_total, last_viewed))

namespace {

// accounts.at_risk_students is at most a minute old. c: the course in which the student is stuck, or else was seen last.
// `offset 0` keeps the planner from hashing all students at risk instead of looking one up (decision 109).
constexpr db::statement select_people{"accounts.select_people", R"(
    select u.id, u.email, u.name, u.stepik_user_id, c.course_id, c.last_viewed, p.passed, p.lessons,
      n.stepik_user_id is null as counts_videos, s.lesson_title, s.steps_passed, s.steps_total,
      array(select k.course_id from accounts.v_course_closures k where k.user_id = u.id and k.course_id = any ($2)
        order by 1) as closed_courses
    from (select u.id, u.email, concat_ws(' ', nullif(u.first_name, ''), nullif(u.last_name, '')) as name,
        u.stepik_user_id
      from accounts.listed_students_in_scope($1, $9, $3, $4::text, $5) u
      where ($6::uuid is null or u.id < $6)
        and ($7::uuid[] is null or u.id = any ($7))
      order by u.id desc limit $8) u
    left join lateral (select e.course_id, e.stepik_user_id, e.last_viewed,
        exists (select from accounts.at_risk_students n where n.risk_type = 'stuck' and n.course_id = e.course_id
          and n.stepik_user_id = e.stepik_user_id offset 0) as is_stuck
      from accounts.v_course_students e where e.course_id = any ($2) and e.user_id = u.id and not e.is_teacher
      order by is_stuck desc, e.last_viewed desc nulls last, e.is_enrolled desc, e.course_id limit 1) c on true
    left join accounts.v_user_enrollments n on n.user_id = u.id and n.course_id = c.course_id
    cross join accounts.course_progress(c.course_id, u.id, n.stepik_user_id) p
    left join lateral (select * from accounts.blocking_lesson(c.course_id, c.stepik_user_id) where c.is_stuck) s on true
    order by u.id desc)",
    db::keep_plan({1, 2, 4, 7, 8, 9})};

constexpr db::statement select_listed_emails{"accounts.select_listed_emails",
    "select id, email from accounts.users where id = any ($1::uuid[]) and deleted_at is null"};

constexpr db::statement select_test_accounts{
    "accounts.select_test_accounts", "select user_id from accounts.v_test_accounts"};

constexpr db::statement count_stopped_unregistered{"accounts.count_stopped_unregistered", R"(
    select count(*)::int as n from accounts.stopped_students($1) s where s.lesson_id = $2 and not exists (
      select from accounts.v_user_enrollments e where e.course_id = $1 and e.stepik_user_id = s.stepik_user_id))",
    db::keep_plan({1})};

constexpr db::statement select_without_account{"learning.select_without_account", R"(
    select c.stepik_user_id, c.course_id, c.last_viewed, p.passed, p.lessons, false as counts_videos
    from (select distinct on (e.stepik_user_id) e.stepik_user_id, e.course_id, e.last_viewed
      from accounts.at_risk_students p
      join learning.v_enrollments e on e.course_id = p.course_id and e.stepik_user_id = p.stepik_user_id
      where p.risk_type = 'no_account' and p.course_id = any ($1::bigint[]) and ($2::bigint is null or p.stepik_user_id > $2)
        and not exists (select from accounts.users u where u.stepik_user_id = e.stepik_user_id
          and u.deleted_at is null and (u.stepik_id_scope_course_ids is null or e.course_id = any (u.stepik_id_scope_course_ids)))
      order by e.stepik_user_id, e.last_viewed desc nulls last limit $3) c
    cross join accounts.course_progress(c.course_id, null, c.stepik_user_id) p
    order by c.stepik_user_id)"};

constexpr db::statement select_student_counts{"accounts.select_student_counts", R"(
    select (select count(distinct stepik_user_id)::int from (select stepik_user_id from accounts.at_risk_students
        where risk_type = 'stuck' and course_id = any ($2::bigint[]) limit $1) x) as stuck,
      (select count(distinct stepik_user_id)::int from accounts.at_risk_students
        where risk_type = 'no_account' and course_id = any ($2)) as without_account,
      (select count(distinct stepik_user_id)::int from (select stepik_user_id from accounts.at_risk_students p
        where risk_type = 'away' and course_id = any ($2) and not exists (select from learning.v_enrollments e
          where e.course_id = any ($2) and e.stepik_user_id = p.stepik_user_id and e.left_at is null and not e.is_teacher
            and e.last_viewed >= now() - interval '14 days') limit $1) x) as away)"};

constexpr db::statement select_stuck{"accounts.select_stuck", R"(
    with stuck as materialized (select p.course_id, p.stepik_user_id, p.last_viewed from accounts.at_risk_students p
      where p.risk_type = 'stuck' and p.course_id = any ($2::bigint[]))
    select (select count(distinct stepik_user_id)::int from stuck) as people, u.id, u.email,
      concat_ws(' ', nullif(u.first_name, ''), nullif(u.last_name, '')) as name, s.course_id, s.last_viewed,
      l.lesson_id, l.module_id, l.lesson_title, l.steps_passed, l.steps_total
    from (select * from stuck order by last_viewed desc, stepik_user_id limit $1) s
    join accounts.users u on u.stepik_user_id = s.stepik_user_id and u.deleted_at is null
    cross join accounts.blocking_lesson(s.course_id, s.stepik_user_id) l
    order by s.last_viewed desc, u.id)"};

constexpr db::statement lock_segments{"accounts.lock_segments",
    "select pg_try_advisory_xact_lock(hashtextextended('at_risk_students', $1::bigint)) as is_acquired"};

// Records the waits of the next $3 students after the ID $2, and classifies them. Returns the last ID, or null at the end
// of the course. Reads only as much of each student's progress as decides the case; OFFSET keeps these lookups by student.
//   has_work_since: null if the student can solve no lesson now, or else the date of the oldest one that is left. A recent
//     date ends a wait even if we never saw that wait, as in a course that has just been connected.
//   A wait that soon follows another keeps its beginning, because the student has not had the time to give up in between.
constexpr db::statement store_segments{"accounts.store_segments", R"(
    with lessons as materialized (select * from catalog.opened_lessons where course_id = $1),
    newest as materialized (select * from lessons order by opened_at desc, module_position desc, lesson_position desc limit 1),
    exhausted as materialized (select stepik_user_id, array_agg(lesson_id) as lesson_ids from learning.v_blocked_lessons
      where course_id = $1 and state = 'no_attempts_left' group by stepik_user_id),
    batch as materialized (select * from learning.v_enrollments where course_id = $1 and stepik_user_id > $2
      order by stepik_user_id limit $3),
    batch_end as (select case when count(*) = $3 then max(stepik_user_id) end as last_id from batch),
    students as materialized (
      select e.stepik_user_id, e.last_viewed, coalesce(e.date_joined, e.first_seen_at) as joined_at, u.id as user_id,
        e.left_at is null and c.archived_at is null as is_listed, case
          when least(coalesce(own.access_until, c.access_until), closure.closed_at) <= now() or e.left_at is not null
            or c.state = 'paused' then null
          -- The student has gone on to a newer cohort.
          when exists (select from learning.v_enrollments n where n.stepik_user_id = e.stepik_user_id
            and n.course_id = any (array(select other_id from catalog.other_cohorts where course_id = $1 and is_newer))
            and n.left_at is null and n.last_viewed > coalesce(e.last_viewed, '-infinity') offset 0) then null
          -- Most students can still solve the newest lesson. That spares reading the rest.
          when x.lesson_ids is null and exists (select from newest n where not n.is_closed and n.opened_at < now() - interval '30 days'
            and not exists (select from learning.v_lesson_state l
              where (l.course_id, l.stepik_user_id, l.lesson_id) = ($1, e.stepik_user_id, n.lesson_id)
                and (l.passed or l.in_review_since is not null) offset 0)
            and not exists (select from access.v_lesson_decision d
              where (d.user_id, d.course_id, d.lesson_id) = (u.id, $1, n.lesson_id) and d.reason = any ($4::text[]) offset 0))
            then '-infinity'
          else (select min(opened_at) from lessons where lesson_id <> all (coalesce(x.lesson_ids, '{}'))
              and lesson_id <> all (array(select l.lesson_id from learning.v_lesson_state l where l.course_id = $1
                and l.stepik_user_id = e.stepik_user_id and (l.passed or l.in_review_since is not null)))
              and lesson_id <> all (array(select d.lesson_id from access.v_lesson_decision d
                where d.user_id = u.id and d.course_id = $1 and d.reason = any ($4)))
            having not bool_and(is_closed))
        end as has_work_since
      from batch e
      left join accounts.users u on u.stepik_user_id = e.stepik_user_id and u.deleted_at is null
        and (u.stepik_id_scope_course_ids is null or e.course_id = any (u.stepik_id_scope_course_ids))
      left join catalog.courses c on c.course_id = $1
      left join accounts.student_expiries own on own.user_id = u.id and own.course_id = $1
      left join accounts.course_closures closure on closure.user_id = u.id and closure.course_id = $1
      left join exhausted x on x.stepik_user_id = e.stepik_user_id
      where not e.is_teacher),
    waits as materialized (
      select s.*, w.ended_at as stored_ended_at,
        case when has_work_since > now() - interval '30 days' then '-infinity'
          when has_work_since is not null or w.ended_at > now() - interval '30 days' then w.began_at else now() end as began_at,
        case when has_work_since is null then 'infinity' when w.ended_at = 'infinity' then now()
          when has_work_since > now() - interval '30 days' then greatest(has_work_since, w.ended_at) else w.ended_at end as ended_at
      from students s left join accounts.student_waits w on w.course_id = $1 and w.stepik_user_id = s.stepik_user_id),
    recorded as (
      insert into accounts.student_waits (course_id, stepik_user_id, began_at, ended_at)
      select $1, stepik_user_id, began_at, ended_at from waits where ended_at is distinct from stored_ended_at
      on conflict (course_id, stepik_user_id) do update set began_at = excluded.began_at, ended_at = excluded.ended_at),
    found as materialized (
      select stepik_user_id, last_viewed, case when user_id is null then 'no_account'
          when last_viewed is null then null
          when greatest(last_viewed, ended_at) <= now() - interval '14 days' then 'away'
          when last_viewed > now() - interval '14 days' and greatest(joined_at, ended_at) < now() - interval '7 days'
            and not exists (select from learning.v_lesson_state l where l.course_id = $1 and l.stepik_user_id = w.stepik_user_id
              and greatest(l.latest_passed_at, l.in_review_since) > now() - interval '7 days' offset 0) then 'stuck'
        end as risk_type
      from waits w where is_listed),
    gone as (
      delete from accounts.at_risk_students where course_id = $1 and stepik_user_id > $2
        and coalesce(stepik_user_id <= (select last_id from batch_end), true)
        and (risk_type, stepik_user_id) not in (select risk_type, stepik_user_id from found where risk_type is not null)),
    noted as (
      insert into accounts.at_risk_students as n (risk_type, course_id, stepik_user_id, last_viewed)
      select risk_type, $1, stepik_user_id, last_viewed from found where risk_type is not null
      on conflict (risk_type, course_id, stepik_user_id) do update set last_viewed = excluded.last_viewed
        where n.last_viewed is distinct from excluded.last_viewed)
    select last_id from batch_end)",
    db::plan_each_call};

constexpr db::statement select_all_courses{
    "catalog.select_all_courses", "select course_id from catalog.courses order by course_id"};

std::optional<progress_summary> read_progress_summary(const pqxx::row& row)
{
    const auto course_id = db::get_optional<std::int64_t>(row, "course_id");
    if (!course_id)
        return std::nullopt;
    auto out = db::read<progress_summary>(row);
    out.course_id = *course_id;
    return out;
}

void add_people_known_by_email(
    db::transaction& tx, const std::vector<base::uuid>& all, std::vector<student_list_item>& listed)
{
    for (const auto& row : tx.exec(select_listed_emails, all))
        if (const std::optional id = db::get<base::uuid>(row, "id");
            std::ranges::count(listed, id, &student_list_item::user_id) == 0)
            listed.push_back({.user_id = id,
                .name = "",
                .email = db::get<std::string>(row, "email"),
                .is_contact = false});
    std::ranges::sort(listed, [](const auto& a, const auto& b) { return *b.user_id < *a.user_id; });
}

} // namespace

std::vector<student_list_item> list_students_without_account(db::transaction& tx,
    const std::vector<std::int64_t>& courses, std::optional<std::int64_t> after, int limit)
{
    std::vector<student_list_item> out;
    for (const auto& row : tx.exec(select_without_account, courses, after, limit)) {
        student_list_item student;
        student.stepik_user_id = db::get<std::int64_t>(row, "stepik_user_id");
        student.progress = read_progress_summary(row);
        out.push_back(std::move(student));
    }
    return out;
}

std::vector<base::uuid> without_test_accounts(db::transaction& tx, std::vector<base::uuid> people)
{
    for (const auto& id : db::column<base::uuid>(tx.exec(select_test_accounts), "user_id"))
        std::erase(people, id);
    return people;
}

int count_stopped_without_account(
    db::transaction& tx, const std::vector<std::int64_t>& courses, std::int64_t lesson_id)
{
    int out = 0;
    for (const auto course_id : courses)
        out += db::get<int>(tx.exec(count_stopped_unregistered, course_id, lesson_id)[0], "n");
    return out;
}

std::vector<student_list_item> list_students(db::transaction& tx, const student_scope& scope,
    const std::vector<std::int64_t>& courses, const student_list_filter& filter)
{
    std::optional<std::string> pattern;
    if (!filter.search.empty()) {
        set_search_timeout(tx);
        pattern = filter.search;
    }
    std::vector<student_list_item> out;
    for (const auto& row : tx.exec(select_people, scope.everybody, courses, scope.creator, pattern,
             input::parse_stepik_id(filter.search, input::stepik_entity::user).value, filter.before,
             filter.among, filter.limit, scope.courses))
    {
        auto student = db::read<student_list_item>(row);
        student.user_id = db::get<base::uuid>(row, "id");
        student.closed_courses = db::get<std::vector<std::int64_t>>(row, "closed_courses");
        student.progress = read_progress_summary(row);
        if (const auto title = db::get_optional<std::string>(row, "lesson_title"); student.progress && title)
        {
            student.progress->stuck_at = *title;
            student.progress->steps_passed = db::get<int>(row, "steps_passed");
            student.progress->steps_total = db::get<int>(row, "steps_total");
        }
        out.push_back(std::move(student));
    }
    if (filter.among && !pattern && out.size() < filter.among->size())
        add_people_known_by_email(tx, *filter.among, out);
    return out;
}

void update_student_segments(db::transaction& tx, std::int64_t course_id)
{
    constexpr int students_per_batch = 5'000;
    // The decisions that make one student wait, whatever the student solves.
    const std::vector<std::string> waiting_reasons{"too_early", "locked_manually"};
    if (!db::get<bool>(tx.exec(lock_segments, course_id)[0], "is_acquired"))
        return;
    for (std::optional<std::int64_t> after = 0; after;)
        after = db::get_optional<std::int64_t>(
            tx.exec(store_segments, course_id, *after, students_per_batch, waiting_reasons)[0], "last_id");
}

std::vector<std::int64_t> list_course_ids(db::transaction& tx)
{
    return db::column<std::int64_t>(tx.exec(select_all_courses), "course_id");
}

segment_counts count_student_segments(db::transaction& tx, const std::vector<std::int64_t>& courses)
{
    return db::read<segment_counts>(tx.exec(select_student_counts, max_segment_count, courses)[0]);
}

stuck_students find_stuck_students(db::transaction& tx, const std::vector<std::int64_t>& courses, int limit)
{
    stuck_students out;
    for (const auto& row : tx.exec(select_stuck, limit, courses)) {
        out.people = db::get<int>(row, "people");
        auto s = db::read<stuck_student>(row);
        s.user_id = db::get<base::uuid>(row, "id");
        out.last_seen.push_back(std::move(s));
    }
    return out;
}

} // namespace coursegate::web_gateway
