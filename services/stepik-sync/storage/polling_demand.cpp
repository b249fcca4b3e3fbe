#include "storage/polling_demand.hpp"

#include "coursegate/db/rows.hpp"
#include "storage/course_row_parsing.hpp"

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(watched_student, (),
    (stepik_user_id, read_ago, is_active, has_one_task_left, has_solved_last_task, is_awaited))
BOOST_DESCRIBE_STRUCT(planned_poll, (), (stepik_user_id, idle_for, planned_at))
BOOST_DESCRIBE_STRUCT(planned_lesson_poll, (), (lesson_id, step_id, submission_ids, listed_at, planned_at))

namespace {

// `may_sweep`: no sweep is running, and the structure was read, has failed, or has been awaited for 30 s.
constexpr db::statement select_polled_courses{"learning.select_polled_courses", R"(
    select v.course_id, v.state, v.stepik_client_id, v.stepik_client_secret_ciphertext,
      v.sweep_interval_seconds, v.updated_at,
      extract(epoch from now() - greatest(
        v.connected_at,
        (select max(results_changed_at)
         from enrollments e
         where e.course_id = v.course_id)))::double precision as idle_for,
      extract(epoch from now() - (
        select max(started_at)
        from sweeps s
        where s.course_id = v.course_id))::double precision as swept_ago,
      c.sweep_due_at <= now() as is_requested,
      c.progress_source = 'grade_book' as has_gradebook,
      case
        when c.progress_source <> 'grade_book' and c.discovery = 'pages' then 'students'
        else c.discovery
      end as discovery,
      (c.structure_read_at is not null
          or c.structure_failures > 0
          or c.structure_requested_at < now() - interval '30 seconds') is true
        and not exists (
          select from sweeps s
          where s.course_id = v.course_id and s.finished_at is null) as may_sweep
    from catalog.v_courses v
    join courses c using (course_id)
    where v.state = 'connected')"};

// One row for each running sweep; if there is none, one row with only the budget's `share`. A page counts as in
// progress for 20 s at most, so that a lost message does not hold up other calls. A pause that ends before the next
// plan is ignored.
constexpr db::statement select_page_demand{"learning.select_page_demand", R"(
    select
      case when b.paused_until > now() + interval '1 second' then 0 else budget_share(b, now()) end as share,
      d.course_id, d.due, d.in_progress, d.is_background
    from call_budgets b
    left join (
      select s.course_id,
        count(*) filter (where p.retry_at <= now())::int as due,
        count(*) filter (where p.retry_at is null and p.sent_at > now() - interval '20 seconds')::int
          as in_progress,
        bool_and(c.progress_source = 'grade_book'
          and c.discovery <> 'pages'
          and not s.is_requested
          and c.sweep_due_at > now()) as is_background
      from sweeps s
      join sweep_pages p using (sweep_id)
      join courses c using (course_id)
      where s.finished_at is null
        and p.done_at is null
        and p.page <= coalesce(s.last_page, p.page)
        and s.course_id not in (select course_id from paused_applications)
      group by s.course_id) d on true
    where b.provider = 'stepik')"};

// The students who may be polled next: those who are active or have a page open, and then the inactive ones.
// $1 courses, $2 their fixed sweep intervals or 0, $3 rows of each kind, $4 active_seconds,
// $5 min_poll_seconds, $6 min_round_seconds, $7 idle_sweep_seconds
// `offset 0` keeps the planner from flattening the subquery `active` (decision 109).
constexpr db::statement select_student_demand{"learning.select_student_demand", R"(
    with readable as not materialized (
      select course_id, stepik_user_id, poll_backoff, is_awaited, has_solved_last_task,
        (tasks_left = 1) is true as has_one_task_left,
        date_part('epoch', now() - greatest(last_read_at, polled_at)) as read_ago,
        date_part('epoch', now() - coalesce(greatest(results_changed_at, read_requested_at), first_seen_at))
          as idle_for
      from readable_students
      join accounts.v_students using (stepik_user_id)
      where poll_not_before <= now()
        and course_id not in (select course_id from paused_courses)
        and (course_id, stepik_user_id) not in (table paused_students)),
    visits as materialized (
      select *
      from accounts.v_visits
      where at > now() - $4::int * interval '1 second')
    select s.*, now() as planned_at
    from unnest($1::bigint[], $2::bigint[]) as t (course_id, fixed_seconds)
    join courses c using (course_id)
    cross join lateral (
      select array(
        select stepik_user_id
        from enrollments
        where course_id = c.course_id and results_changed_at > now() - $4::int * interval '1 second'
        union
        select stepik_user_id
        from enrollments
        where course_id = c.course_id and read_requested_at > now() - $4::int * interval '1 second'
        union
        select stepik_user_id
        from enrollments
        where course_id = c.course_id and is_awaited
        union
        select stepik_user_id
        from visits
        where coalesce(course_id = c.course_id, true) and stepik_user_id is not null) as ids
      offset 0) active
    cross join lateral (
      select w.*,
        true as is_watched,
        row_number() over (
          partition by is_active, is_awaited, has_one_task_left, has_solved_last_task
          order by read_ago desc) as place
      from (
        select *, stepik_user_id in (select unnest(active.ids)) as is_active
        from readable
        where course_id = c.course_id
          and stepik_user_id = any (active.ids || array(
            select stepik_user_id
            from accounts.v_online_students))) w
      union all
      select i.*, false, false, row_number() over (order by read_ago / poll_backoff desc)
      from (
        select *
        from readable
        where (c.progress_source = 'student_tokens' or c.discovery = 'students')
          and course_id = c.course_id
          and stepik_user_id not in (select unnest(active.ids))
          and read_ago >= case fixed_seconds
            when 0 then $6::int
            else greatest(least(fixed_seconds * poll_backoff, greatest(fixed_seconds, $7::int)), $5::int)
          end
        order by read_ago / poll_backoff desc
        limit $3::int) i) s
    where s.place <= $3::int
    order by s.place)",
    db::keep_custom_plan};

constexpr db::statement select_due_lessons{"learning.select_due_lessons", R"(
    select lesson_id, step_id, submission_ids, listed_at, now() as planned_at
    from lesson_polls
    join courses using (course_id)
    where course_id = $1
      and polled_at <= now() - $2::int * interval '1 second'
      and hints_suspended_until < now()
      and course_id not in (select course_id from paused_applications)
    order by polled_at, lesson_id
    limit $3::int)"};

struct demand_reader
{
    db::transaction& tx;
    const std::set<planned_call>& calls_in_flight;
    polling_demand& demand;
    std::map<std::int64_t, course_demand>& demand_by_course;
    int rows_per_kind = demand.budget.available_polls() + demand.budget.polls_in_flight;

    void add_students(const polled_courses& courses) const
    {
        std::vector<std::int64_t> ids, fixed_intervals;
        for (const auto& [id, course] : courses) {
            ids.push_back(id);
            fixed_intervals.push_back(course.has_fixed_interval ? course.sweep_interval_seconds : 0);
        }
        for (const auto& row : tx.exec(select_student_demand, ids, fixed_intervals, rows_per_kind,
                 active_seconds, min_poll_seconds, min_round_seconds, idle_sweep_seconds))
        {
            const auto student = db::read<watched_student>(row);
            const planned_call call{db::get<std::int64_t>(row, "course_id"), student.stepik_user_id};
            if (calls_in_flight.contains(call))
                continue;
            const auto& course = courses.at(call.course_id);
            auto& poll = demand.students[call] = db::read<planned_poll>(row);
            poll.course = course.course;
            poll.sweep_interval_seconds = course.sweep_interval_seconds;
            poll.is_unannounced =
                student.has_solved_last_task && course.discovery == discovery_method::submissions;
            if (db::get<bool>(row, "is_watched"))
                demand_by_course[call.course_id].watched.push_back(student);
            else
                demand_by_course[call.course_id].due_inactive.push_back(student.stepik_user_id);
        }
    }

    void add_lessons(const polled_course& course) const
    {
        const auto course_id = course.course.course_id;
        const int interval = course.has_fixed_interval ? course.sweep_interval_seconds : min_round_seconds;
        for (auto& poll : db::read_all<planned_lesson_poll>(
                 tx.exec(select_due_lessons, course_id, interval, rows_per_kind)))
        {
            const planned_call call{.course_id = course_id, .lesson_id = poll.lesson_id};
            if (calls_in_flight.contains(call))
                continue;
            demand_by_course[course_id].due_lessons.push_back(poll.lesson_id);
            poll.course = course.course;
            demand.lessons[call] = std::move(poll);
        }
    }
};

} // namespace

polled_courses read_polled_courses(db::transaction& tx, std::optional<int> setting)
{
    polled_courses out;
    for (const auto& row : tx.exec(select_polled_courses)) {
        const auto id = db::get<std::int64_t>(row, "course_id");
        const auto course_interval = db::get_optional<int>(row, "sweep_interval_seconds");
        const auto fixed_interval = course_interval ? course_interval : setting;
        // Without a gradebook, a sweep only checks whether the course has gained one.
        const int interval = db::get<bool>(row, "has_gradebook")
                                 ? sweep_interval(fixed_interval, db::get<double>(row, "idle_for"))
                                 : fixed_interval.value_or(idle_sweep_seconds);
        const bool is_requested = db::get<bool>(row, "is_requested");
        const double due_in =
            is_requested ? 0
                         : std::max(0.0, interval - db::get_optional<double>(row, "swept_ago").value_or(0));
        const bool is_sweep_due = due_in == 0 && db::get<bool>(row, "may_sweep");
        // A sweep that begins now is followed by the next one after a whole interval.
        const double next_sweep_in = is_sweep_due && !is_requested ? interval : due_in;
        out[id] = {.course = read_course(row, id),
            .sweep_interval_seconds = interval,
            .is_sweep_due = is_sweep_due,
            .next_sweep_in = next_sweep_in,
            .has_fixed_interval = fixed_interval.has_value(),
            .discovery = db::get<discovery_method>(row, "discovery")};
    }
    return out;
}

polling_demand read_polling_demand(db::transaction& tx, const polled_courses& courses,
    const polling_budget& configured, const std::set<planned_call>& calls_in_flight)
{
    polling_demand demand;
    demand.budget = configured;
    demand.budget.polls_in_flight = static_cast<int>(calls_in_flight.size());
    std::map<std::int64_t, course_demand> demand_by_course;
    for (const auto& row : tx.exec(select_page_demand)) {
        demand.budget.calls_per_second = configured.calls_per_second * db::get<double>(row, "share");
        if (const auto id = db::get_optional<std::int64_t>(row, "course_id")) {
            demand_by_course[*id].due_pages = db::get<int>(row, "due");
            demand_by_course[*id].sweeps_in_background = db::get<bool>(row, "is_background");
            demand.budget.pages_in_flight += db::get<int>(row, "in_progress");
        }
    }
    if (demand.budget.available_polls() > 0 && !courses.empty()) {
        const demand_reader reader{tx, calls_in_flight, demand, demand_by_course};
        reader.add_students(courses);
        for (const auto& [id, course] : courses) {
            demand_by_course[id].discovery = course.discovery;
            if (course.discovery == discovery_method::submissions)
                reader.add_lessons(course);
        }
    }
    for (auto& [id, course] : demand_by_course) {
        course.course_id = id;
        demand.courses.push_back(std::move(course));
    }
    return demand;
}

} // namespace coursegate::stepik_sync
