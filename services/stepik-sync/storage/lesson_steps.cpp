#include "storage/lesson_steps.hpp"

namespace coursegate::stepik_sync {

// The column `kind` of read_steps_of_lessons.
BOOST_DEFINE_ENUM_CLASS(step_kind, recent, gone, task, other)

namespace {

// Selects recent steps, and all steps of lessons whose row may be older than the lesson. Those are the lessons ($2)
// for which a row lists an unpassed step ($3) that the structure lacks. A step that no student's grades list is not a
// task.
constexpr db::statement read_steps_of_lessons{"learning.read_steps_of_lessons", R"(
    select s.lesson_id, s.step_id,
      'recent' as kind,
      null::timestamptz as steps_read_at
    from courses c
    join stepik_steps s using (course_id)
    where c.course_id = $1::bigint
      and s.gradable
      and s.is_enabled
      and s.removed_at is null
      and s.first_seen_at > coalesce(c.good_sweep_started_at, '-infinity')
    union all
    select s.lesson_id, s.step_id,
      case
        when s.removed_at is not null or not s.is_enabled then 'gone'
        when s.gradable and s.step_id <> all (c.ungraded_step_ids) then 'task'
        else 'other'
      end,
      l.steps_read_at
    from courses c
    join stepik_lessons l using (course_id)
    join stepik_steps s using (course_id, lesson_id)
    where c.course_id = $1::bigint
      and l.removed_at is null
      and l.lesson_id in (
        select t.lesson
        from unnest($2::bigint[], $3::bigint[]) as t (lesson, step)
        where not exists (
          select from stepik_steps k
          where k.course_id = $1::bigint
            and k.step_id = t.step
            and k.removed_at is null
            and k.is_enabled)))"};

} // namespace

db::query course_steps_query(std::int64_t course_id, const std::vector<step_result>& unpassed)
{
    std::set<std::pair<std::int64_t, std::int64_t>> unique_steps;
    for (const auto& s : unpassed)
        unique_steps.emplace(s.lesson_id, s.step_id);
    std::vector<std::int64_t> lessons;
    std::vector<std::int64_t> steps;
    for (const auto& [lesson, step] : unique_steps) {
        lessons.push_back(lesson);
        steps.push_back(step);
    }
    return {read_steps_of_lessons, {course_id, lessons, steps}};
}

course_steps parse_course_steps(const pqxx::result& rows)
{
    course_steps out;
    for (const auto& row : rows) {
        const auto lesson_id = db::get<std::int64_t>(row, "lesson_id");
        const auto step_id = db::get<std::int64_t>(row, "step_id");
        const auto lesson = [&]() -> lesson_steps& {
            auto& steps = out.lessons[lesson_id];
            steps.read_at = db::get_optional<base::time_point>(row, "steps_read_at");
            return steps;
        };
        switch (db::get<step_kind>(row, "kind")) {
        case step_kind::recent:
            out.recent[lesson_id].insert(step_id);
            break;
        case step_kind::gone:
            lesson().removed_steps.insert(step_id);
            break;
        case step_kind::task:
            lesson().tasks.insert(step_id);
            break;
        case step_kind::other:
            lesson().other_steps.insert(step_id);
            break;
        }
    }
    return out;
}

} // namespace coursegate::stepik_sync
