#include "storage/leaderboard/score_cache.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::rewards {
namespace {

// Serializes the recalculations of a course. Otherwise one that had read older data could commit last.
constexpr db::statement lock_ranked_course{"leaderboards.lock_ranked_course",
    "select from rewards.ranked_courses where course_id = $1 for no key update"};

constexpr db::statement delete_scores{"leaderboards.delete_scores",
    "delete from rewards.leaderboard_entries where course_id = $1 and stepik_user_id = any ($2)"};

constexpr db::statement insert_scores{"leaderboards.insert_scores", R"(
    with counted as (select * from rewards.leaderboard_participants($1) where stepik_user_id = any ($2))
    insert into rewards.leaderboard_entries (course_id, stepik_user_id, user_id, points, month_points, reached_at, exams)
    select $1, stepik_user_id, user_id, points, month_points, reached_at, exams
    from counted join rewards.count_points($1, $2) using (stepik_user_id))"};

constexpr db::statement update_outdated{"leaderboards.update_outdated",
    "update rewards.leaderboard_entries set counted_at = '-infinity' where course_id = $1"};

// Finds students whose cached row is missing or outdated, or who no longer take part (no row in `e`). A full join is
// always hashed or merged: statistics from a time when the cache was empty can't make it quadratic.
// `offset 0` keeps the planner from computing the array twice, for the condition and for the result (decision 109).
constexpr db::statement select_stale_scores{"leaderboards.select_stale_scores", R"(
    select r.course_id, stale.students from rewards.ranked_courses r, lateral (select array(
        select stepik_user_id
        from rewards.leaderboard_participants(r.course_id) e
        full join (select * from rewards.leaderboard_entries where course_id = r.course_id) s using (stepik_user_id)
        full join (select stepik_user_id, count(*) as passed from rewards.passed_exams_in(r.course_id) group by 1) x
          using (stepik_user_id)
        where case when e.stepik_user_id is null then s.exams is not null
          else s.exams is distinct from coalesce(x.passed, 0) or s.user_id is distinct from e.user_id
            or s.counted_at < now() - interval '1 hour' end
        limit 2000) as students offset 0) stale
    where stale.students <> '{}' limit 1)"};

} // namespace

void recalculate_scores(
    db::transaction& tx, std::int64_t course_id, const std::vector<std::int64_t>& students)
{
    if (tx.exec(lock_ranked_course, course_id).empty())
        return;
    tx.exec(delete_scores, course_id, students);
    tx.exec(insert_scores, course_id, students);
}

void invalidate_scores(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(lock_ranked_course, course_id);
    tx.exec(update_outdated, course_id);
}

bool refresh_stale_scores(db::transaction& tx)
{
    const auto found = tx.exec(select_stale_scores);
    if (found.empty())
        return false;
    recalculate_scores(tx, db::get<std::int64_t>(found[0], "course_id"),
        db::get<std::vector<std::int64_t>>(found[0], "students"));
    return true;
}

} // namespace coursegate::rewards
