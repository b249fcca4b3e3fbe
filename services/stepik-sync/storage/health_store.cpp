#include "storage/health_store.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(connection_facts, (),
    (uses_student_tokens, needed_plan, token_failures, token_error, course_found, can_view_grades,
        has_learners_group, failed_calls, failing_since, rate_limited_until, last_error, connected_at,
        sweep_running, lessons, unreadable_lessons, skipped_rows, unconfirmed_absences, learners_count,
        students, expected_pages))

namespace {

// $1 course, $2 token state, $3 the course was found, $4 grades are visible, $5 the student list is visible,
// $6 how the call ended, $7 its error, $8 the version of the course's settings that it used. Null in $2 to
// $5 or $7 keeps the stored value. Nothing is stored if the settings are newer than $8.
constexpr db::statement upsert_health{"learning.upsert_health", R"(
    insert into course_health as h (
      course_id, token_state, course_found, can_view_grades, has_learners_group, failed_calls, failing_since,
      last_error, last_error_at, checked_at)
    select $1::bigint,
      coalesce($2::text, 'unknown'),
      coalesce($3::boolean, true),
      $4::boolean, $5::boolean,
      case when $6::text = 'failed' then 1 else 0 end,
      case when $6::text = 'failed' then now() end,
      $7::text,
      case when $7::text is not null then now() end,
      '-infinity'
    where not exists (
      select from catalog.v_courses v
      where v.course_id = $1::bigint and v.updated_at > $8::timestamptz)
    on conflict (course_id) do update
    set token_state = coalesce($2::text, h.token_state),
        course_found = coalesce($3::boolean, h.course_found),
        can_view_grades = coalesce($4::boolean, h.can_view_grades),
        has_learners_group = coalesce($5::boolean, h.has_learners_group),
        failed_calls = case $6::text
          when 'failed' then h.failed_calls + 1
          when 'succeeded' then 0
          else h.failed_calls
        end,
        failing_since = case $6::text
          when 'failed' then coalesce(h.failing_since, now())
          when 'succeeded' then null
          else h.failing_since
        end,
        last_error = coalesce($7::text, h.last_error),
        last_error_at = coalesce(excluded.last_error_at, h.last_error_at))"};

// $1: one course, or null for all. A course has no row in `courses` until the leader starts its first sync.
constexpr db::statement read_facts{"learning.read_facts", R"(
    select c.course_id,
      v.state <> 'connected' as paused,
      v.connected_at,
      -- A sweep in the background may take hours.
      coalesce(
        v.sweep_interval_seconds,
        case when c.progress_source = 'grade_book' and c.discovery <> 'pages' then 8 * 3600 end,
        0) as sweep_interval_seconds,
      coalesce(h.token_state, 'unknown') as token_state,
      coalesce(h.course_found, true) as course_found,
      h.can_view_grades, h.has_learners_group,
      coalesce(h.failed_calls, 0) as failed_calls,
      h.failing_since,
      greatest(
        (select paused_until
         from call_budgets
         where provider = 'stepik' and paused_until > now()),
        (select paused_until
         from paused_applications p
         where p.course_id = c.course_id)) as rate_limited_until,
      coalesce(h.last_error, '') as last_error,
      c.progress_source = 'student_tokens' as uses_student_tokens,
      c.needed_plan, c.token_failures, c.token_error, c.good_sweep_ended_at, c.structure_read_at,
      c.unreadable_lessons, c.skipped_rows, c.unconfirmed_absences, c.learners_count, c.students,
      coalesce(c.learners_count / nullif(c.page_rows, 0), c.last_page, 0) as expected_pages,
      (select count(*)
       from stepik_lessons l
       where l.course_id = c.course_id and l.removed_at is null)::int as lessons,
      coalesce(absent.lessons, '{}') as absent_lessons,
      coalesce(absent.positions, '{}') as absent_positions,
      exists (
        select from sweeps w
        where w.course_id = c.course_id
          and w.finished_at is null
          and w.last_progress_at > now() - interval '5 minutes') as sweep_running,
      coalesce(h.problem_names, '{}') as problem_names,
      coalesce(h.problems, '{}') as problems,
      coalesce(h.ok, false) as ok,
      coalesce(h.checked_at < now() - interval '30 seconds', true) as due,
      now() as db_now
    from courses c
    join catalog.v_courses v using (course_id)
    left join course_health h using (course_id)
    cross join lateral (
      select array_agg(l.title order by l.title, s.position) as lessons,
        array_agg(s.position::bigint order by l.title, s.position) as positions
      from stepik_steps s
      join stepik_lessons l using (course_id, lesson_id)
      where s.course_id = c.course_id
        and (s.step_id = any (c.ungraded_step_ids) or s.gradable and not s.is_enabled)
        and s.removed_at is null) absent
    where $1::bigint is null or c.course_id = $1)"};

// $1 course, $2 no problem is blocking, $3 the problems in English, $4 their names, $5 their translatable
// phrases
constexpr db::statement store_verdict{"learning.store_verdict", R"(
    insert into course_health as h (course_id, ok, problems, problem_names, reasons, checked_at)
    values ($1::bigint, $2::boolean, $3::text[], $4::text[], $5::jsonb, now())
    on conflict (course_id) do update
    set ok = excluded.ok,
        problems = excluded.problems,
        problem_names = excluded.problem_names,
        reasons = excluded.reasons,
        checked_at = now())"};

connection_facts read_connection_facts(const pqxx::row& row, std::chrono::seconds default_interval)
{
    auto facts = db::read<connection_facts>(row);
    facts.is_paused = db::get<bool>(row, "paused");
    const int course_interval = db::get<int>(row, "sweep_interval_seconds");
    facts.sweep_every = course_interval > 0 ? std::chrono::seconds(course_interval) : default_interval;
    facts.token = db::get<token_state>(row, "token_state");
    facts.last_good_sweep_at = db::get_optional<base::time_point>(row, "good_sweep_ended_at");
    facts.structure_synced_at = db::get_optional<base::time_point>(row, "structure_read_at");
    const auto positions = db::get<std::vector<std::int64_t>>(row, "absent_positions");
    for (const auto& lesson : db::get<std::vector<std::string>>(row, "absent_lessons"))
        facts.ungraded_steps.push_back({lesson, static_cast<int>(positions.at(facts.ungraded_steps.size()))});
    return facts;
}

std::vector<health_report> evaluate_courses(
    db::transaction& tx, std::optional<std::int64_t> course_id, std::chrono::seconds sweep_every)
{
    std::vector<health_report> out;
    for (const auto& row : tx.exec(read_facts, course_id)) {
        health_report verdict;
        verdict.course_id = db::get<std::int64_t>(row, "course_id");
        const auto facts = read_connection_facts(row, sweep_every);
        const auto now = db::get<base::time_point>(row, "db_now");
        verdict.problems = diagnose_connection(facts, now);
        verdict.overdue = sweep_overdue_by(facts, now);
        verdict.previous_problems = db::get<std::vector<std::string>>(row, "problem_names");

        std::vector<std::string> names;
        std::vector<std::string> sentences;
        std::vector<texts::phrase> reasons;
        for (const auto& problem : verdict.problems) {
            names.push_back(problem.name);
            sentences.push_back(in_english(problem.message));
            reasons.push_back(problem.message);
        }
        const bool ok = std::none_of(
            verdict.problems.begin(), verdict.problems.end(), [](const problem& p) { return p.blocking; });
        verdict.changed = names != verdict.previous_problems;
        const bool differs = verdict.changed || ok != db::get<bool>(row, "ok") ||
                             sentences != db::get<std::vector<std::string>>(row, "problems");
        if (differs || db::get<bool>(row, "due"))
            tx.exec(store_verdict, verdict.course_id, ok, sentences, names, to_json(reasons));
        out.push_back(std::move(verdict));
    }
    return out;
}

} // namespace

health_store::health_store(db::pool& pool, std::chrono::seconds sweep_every)
    : pool_(pool), sweep_every_(sweep_every)
{}

async::task<health_report> health_store::record_update(std::int64_t course_id, health_update update)
{
    co_return co_await pool_.transact([&](db::transaction& tx) {
        const auto error = update.error.empty() ? std::nullopt : std::optional(update.error);
        tx.exec(upsert_health, course_id, update.token, update.course_found, update.can_view_grades,
            update.has_learners_group, update.last_call, error, update.as_of);
        auto reports = evaluate_courses(tx, course_id, sweep_every_);
        return reports.empty() ? health_report{} : std::move(reports.front());
    });
}

async::task<std::vector<health_report>> health_store::evaluate_all()
{
    co_return co_await pool_.transact(
        [&](db::transaction& tx) { return evaluate_courses(tx, std::nullopt, sweep_every_); });
}

} // namespace coursegate::stepik_sync
