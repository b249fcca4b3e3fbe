#include "storage/stepik_progress.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_courses_with_lesson{"learning.select_courses_with_lesson",
    "select distinct s.course_id from learning.v_structure s join catalog.courses c using (course_id)"
    " where s.lesson_id = $1 order by s.course_id"};

constexpr db::statement select_enrollment{"learning.select_enrollment",
    "select date_joined, coalesce(date_joined, first_seen_at) as joined_at, last_viewed, last_read_at, left_at,"
    "   is_teacher"
    " from learning.v_enrollments"
    " where course_id = $1 and stepik_user_id = $2"};

constexpr db::statement select_progress{"learning.select_progress",
    "select passed, steps_passed, steps_total, missing_steps, earliest_passed_at, latest_passed_at, seen_at, backfill,"
    " tried_steps, submission_counts, steps_in_review, in_review_since is not null as in_review"
    " from learning.v_lesson_state where course_id = $1 and stepik_user_id = $2 and lesson_id = $3"};

constexpr db::statement select_last_pass{"learning.select_last_pass", R"(
    select latest_passed_at, coalesce(backfill, false) as backfill from learning.v_lesson_state
    where course_id = $1 and stepik_user_id = $2 and passed and latest_passed_at is not null
    order by latest_passed_at desc limit 1)"};

// Sorted by position in the lesson. A step that was removed from the lesson has no position and comes last.
// $3 the missing steps, $4 those that were tried, $5 their numbers of submissions, $6 those in review
constexpr db::statement select_missing_steps{"learning.select_missing_steps", R"(
    select m.step_id, s.position, coalesce(s.is_reviewed, false) as is_reviewed, coalesce(s.max_submissions, 0) as max_submissions,
      coalesce(($5::int[])[array_position($4::bigint[], m.step_id)], 0) as submissions, m.step_id = any ($6::bigint[]) as is_in_review
    from unnest($3::bigint[]) as m(step_id) left join learning.v_steps s
      on s.course_id = $1 and s.lesson_id = $2 and s.step_id = m.step_id
    where s.is_enabled is not false order by s.position nulls last, m.step_id)"};

// The stored diagnosis still reports a pause until stepik-sync next checks a resumed course. Likewise it
// reports former keys until the new ones are tried, which may take a minute.
constexpr db::statement select_health{"learning.select_health", R"(
    select course_id, ok, case when has_untried_keys then 'unknown' else token_state end as token_state,
      case when has_untried_keys or problem_names = '{paused}'
          and course_id in (select c.course_id from catalog.courses c where c.state <> 'paused') then '[]'
        else coalesce(reasons, to_jsonb(problems), '[]') end as problems,
      can_view_grades, has_learners_group, last_good_sweep_at,
      structure_synced_at, last_error, checked_at, students, pages_done, pages_expected, t.needed_plan
    from learning.v_course_health h left join learning.v_token_courses t using (course_id)
    left join lateral (select true as has_untried_keys from catalog.courses c where c.course_id = h.course_id
      and c.stepik_keys_updated_at > h.last_error_at and c.stepik_keys_updated_at > now() - interval '1 minute'
      and problem_names && '{unreadable_key,wrong_secret,token_refused,course_not_found,grade_book_not_visible}') k on true
    where $1::bigint is null or course_id = $1)"};

course_health read_health(const pqxx::row& row)
{
    course_health out;
    out.ok = db::get<bool>(row, "ok");
    out.problems = texts::phrases_from_json(db::get<std::string>(row, "problems"));
    out.token_state =
        db::get_optional<stepik_token_state>(row, "token_state").value_or(stepik_token_state::unknown);
    out.grade_book_plan = db::get_optional<std::string>(row, "needed_plan");
    out.can_view_grades = db::get_optional<bool>(row, "can_view_grades").value_or(false);
    out.has_learners_group = db::get_optional<bool>(row, "has_learners_group").value_or(false);
    out.last_good_sweep_at = db::get_optional<base::time_point>(row, "last_good_sweep_at");
    out.structure_synced_at = db::get_optional<base::time_point>(row, "structure_synced_at");
    out.last_error = db::get_optional<std::string>(row, "last_error");
    out.checked_at = db::get_optional<base::time_point>(row, "checked_at");
    out.students = db::get_optional<int>(row, "students").value_or(0);
    out.pages_done = db::get_optional<int>(row, "pages_done").value_or(0);
    out.pages_expected = db::get_optional<int>(row, "pages_expected").value_or(0);
    return out;
}

} // namespace

std::vector<std::int64_t> courses_with_lesson(db::transaction& tx, std::int64_t lesson_id)
{
    return db::column<std::int64_t>(tx.exec(select_courses_with_lesson, lesson_id), "course_id");
}

std::optional<trail_enrollment> enrollment_of(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id)
{
    const auto rows = tx.exec(select_enrollment, course_id, stepik_user_id);
    if (rows.empty())
        return std::nullopt;
    trail_enrollment out;
    out.date_joined = db::get_optional<base::time_point>(rows[0], "date_joined");
    out.joined_at = db::get_optional<base::time_point>(rows[0], "joined_at");
    out.last_viewed = db::get_optional<base::time_point>(rows[0], "last_viewed");
    out.last_read_at = db::get_optional<base::time_point>(rows[0], "last_read_at");
    out.left_at = db::get_optional<base::time_point>(rows[0], "left_at");
    out.is_teacher = db::get<bool>(rows[0], "is_teacher");
    return out;
}

std::optional<last_pass> last_pass_of(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id)
{
    const auto rows = tx.exec(select_last_pass, course_id, stepik_user_id);
    if (rows.empty())
        return std::nullopt;
    return last_pass{
        db::get<base::time_point>(rows[0], "latest_passed_at"), db::get<bool>(rows[0], "backfill")};
}

std::optional<trail_progress> progress_of(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id, std::int64_t lesson_id)
{
    const auto rows = tx.exec(select_progress, course_id, stepik_user_id, lesson_id);
    if (rows.empty())
        return std::nullopt;
    const auto& row = rows[0];
    trail_progress out;
    out.passed = db::get<bool>(row, "passed");
    out.steps_passed = db::get<int>(row, "steps_passed");
    out.steps_total = db::get<int>(row, "steps_total");
    out.in_review = !out.passed && db::get<bool>(row, "in_review");
    const auto numbers = [&](const char* column) {
        return db::get_optional<std::vector<std::int64_t>>(row, column).value_or(std::vector<std::int64_t>());
    };
    for (const auto& step_row : tx.exec(select_missing_steps, course_id, lesson_id, numbers("missing_steps"),
             numbers("tried_steps"), numbers("submission_counts"), numbers("steps_in_review")))
        out.missing.push_back({.step_id = db::get<std::int64_t>(step_row, "step_id"),
            .position = db::get_optional<int>(step_row, "position"),
            .is_reviewed = db::get<bool>(step_row, "is_reviewed"),
            .max_submissions = db::get<int>(step_row, "max_submissions"),
            .submissions = db::get<int>(step_row, "submissions"),
            .is_in_review = db::get<bool>(step_row, "is_in_review")});
    out.earliest_passed_at = db::get_optional<base::time_point>(row, "earliest_passed_at");
    out.latest_passed_at = db::get_optional<base::time_point>(row, "latest_passed_at");
    out.seen_at = db::get_optional<base::time_point>(row, "seen_at");
    out.backfill = db::get_optional<bool>(row, "backfill").value_or(false);
    return out;
}

std::map<std::int64_t, course_health> health_of_courses(db::transaction& tx)
{
    std::map<std::int64_t, course_health> out;
    for (const auto& r : tx.exec(select_health, std::nullopt))
        out.emplace(db::get<std::int64_t>(r, "course_id"), read_health(r));
    return out;
}

std::optional<course_health> health_of_course(db::transaction& tx, std::int64_t course_id)
{
    const auto rows = tx.exec(select_health, course_id);
    if (rows.empty())
        return std::nullopt;
    return read_health(rows[0]);
}

} // namespace coursegate::web_gateway
