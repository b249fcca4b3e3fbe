#include "storage/polling_demand.hpp"

#include "coursegate/db/rows.hpp"
#include "storage/course_row_parsing.hpp"

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(watched_student, (), (stepik_user_id, read_ago, is_active, has_one_task_left))

namespace {

// A new course's first sweep waits a while for the structure.
constexpr db::statement select_polled_courses{"learning.polled_courses", R"(
    select v.course_id, v.state, v.stepik_client_id, v.stepik_client_secret_ciphertext, v.sweep_interval_seconds, v.updated_at,
      extract(epoch from now() - greatest(v.connected_at, (select max(results_changed_at) from enrollments e
        where e.course_id = v.course_id)))::double precision as idle_for,
      extract(epoch from now() - (select max(started_at) from sweeps s
        where s.course_id = v.course_id))::double precision as swept_ago,
      c.sweep_due_at <= now() as is_requested,
      (c.structure_read_at is not null or c.structure_failures > 0
        or c.structure_requested_at < now() - interval '30 seconds') is true
        and not exists (select from sweeps s where s.course_id = v.course_id and s.finished_at is null) as may_sweep
    from catalog.v_courses v join courses c using (course_id) where v.state = 'connected')"};

// One row for each running sweep, or one without a course. A page counts as in progress for 20 s at most, so that a
// lost message does not hold up other calls. A pause that ends before the next plan is ignored.
constexpr db::statement select_page_demand{"learning.page_demand", R"(
    select case when b.paused_until > now() + interval '1 second' then 0 else budget_share(b, now()) end as share,
      d.course_id, d.due, d.in_progress
    from call_budgets b left join (
      select s.course_id, count(*) filter (where p.retry_at <= now())::int as due,
        count(*) filter (where p.retry_at is null and p.sent_at > now() - interval '20 seconds')::int as in_progress
      from sweeps s join sweep_pages p using (sweep_id)
      where s.finished_at is null and p.done_at is null and p.page <= coalesce(s.last_page, p.page)
      group by s.course_id) d on true
    where b.provider = 'stepik')"};

// $1, $2: the courses and their sweep intervals; $3: rows of each kind; $4: active_seconds; $5: min_poll_seconds.
// Without a gradebook, only students with a usable token can be read.
constexpr db::statement select_student_demand{"learning.student_demand", R"(
    with readable as not materialized (
      select e.course_id, e.stepik_user_id, e.results_changed_at, e.poll_backoff,
        date_part('epoch', now() - greatest(e.last_read_at, e.polled_at)) as read_ago,
        date_part('epoch', now() - coalesce(e.results_changed_at, e.first_seen_at)) as idle_for,
        (e.results_changed_at > now() - $4::int * interval '1 second') is true as is_active,
        (e.tasks_left = 1) is true as has_one_task_left
      from enrollments e where e.left_at is null and not e.is_teacher and e.poll_not_before <= now()),
      tokens as not materialized (select stepik_user_id from student_tokens where lost_at is null)
    select s.* from unnest($1::bigint[], $2::bigint[]) as t (course_id, seconds) join courses c using (course_id)
    cross join lateral (
      select w.*, true as is_watched,
        row_number() over (partition by is_active, has_one_task_left order by read_ago desc) as place
      from (
        select * from readable r
        where r.course_id = c.course_id and r.results_changed_at > now() - $4::int * interval '1 second'
        union all
        select * from readable r where r.course_id = c.course_id and not r.is_active
          and r.stepik_user_id = any (array(select stepik_user_id from accounts.v_online_students))) w
      where c.progress_source = 'grade_book' or exists (select from tokens k where k.stepik_user_id = w.stepik_user_id)
      union all
      select i.*, false, row_number() over (order by read_ago / poll_backoff desc) from (
        select r.* from readable r join tokens using (stepik_user_id)
        where c.progress_source = 'student_tokens' and r.course_id = c.course_id and not r.is_active
          and r.read_ago >= greatest(t.seconds * r.poll_backoff, $5::int)
        order by r.read_ago / r.poll_backoff desc limit $3::int) i) s
    where s.place <= $3::int order by s.place)",
    db::keep_custom_plan};

pqxx::result query_due_students(db::transaction& tx, const polled_courses& courses, int of_each_kind)
{
    std::vector<std::int64_t> ids;
    std::vector<std::int64_t> intervals;
    for (const auto& [id, course] : courses) {
        ids.push_back(id);
        intervals.push_back(course.sweep_interval_seconds);
    }
    return tx.exec(select_student_demand, ids, intervals, of_each_kind, active_seconds, min_poll_seconds);
}

} // namespace

polled_courses read_polled_courses(db::transaction& tx, std::optional<int> setting)
{
    polled_courses out;
    for (const auto& row : tx.exec(select_polled_courses)) {
        const auto id = db::get<std::int64_t>(row, "course_id");
        const auto own = db::get_optional<int>(row, "sweep_interval_seconds");
        const int interval = sweep_interval(own ? own : setting, db::get<double>(row, "idle_for"));
        const bool is_requested = db::get<bool>(row, "is_requested");
        const double due_in =
            is_requested ? 0
                         : std::max(0.0, interval - db::get_optional<double>(row, "swept_ago").value_or(0));
        const bool begins = due_in == 0 && db::get<bool>(row, "may_sweep");
        out[id] = {read_course(row, id), interval, begins, begins && !is_requested ? interval : due_in};
    }
    return out;
}

polling_demand read_polling_demand(db::transaction& tx, const polled_courses& courses,
    const polling_budget& configured, const std::set<enrollment_key>& being_read)
{
    polling_demand out;
    out.budget = configured;
    out.budget.polls_in_flight = static_cast<int>(being_read.size());
    std::map<std::int64_t, course_demand> by_id;
    for (const auto& row : tx.exec(select_page_demand)) {
        out.budget.calls_per_second = configured.calls_per_second * db::get<double>(row, "share");
        if (const auto id = db::get_optional<std::int64_t>(row, "course_id")) {
            by_id[*id].due_pages = db::get<int>(row, "due");
            out.budget.pages_in_flight += db::get<int>(row, "in_progress");
        }
    }
    const int readings = out.budget.available_polls();
    if (readings > 0 && !courses.empty())
        for (const auto& row : query_due_students(tx, courses, readings + out.budget.polls_in_flight)) {
            const auto student = db::read<watched_student>(row);
            const enrollment_key key{db::get<std::int64_t>(row, "course_id"), student.stepik_user_id};
            if (being_read.contains(key))
                continue;
            out.idle_for[key] = db::get<double>(row, "idle_for");
            if (db::get<bool>(row, "is_watched"))
                by_id[key.first].watched.push_back(student);
            else
                by_id[key.first].due_inactive.push_back(student.stepik_user_id);
        }
    for (auto& [id, demand] : by_id) {
        demand.course_id = id;
        out.courses.push_back(std::move(demand));
    }
    return out;
}

} // namespace coursegate::stepik_sync
