#include "storage/leaderboard/leaderboard.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/request_error.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace coursegate::rewards {
namespace {

constexpr db::statement count_ranked{"leaderboards.count_ranked", R"(
    select (select count(*) from rewards.month_ranking($1)) as ranked_student_count from rewards.ranked_courses where course_id = $1)"};

constexpr db::statement insert_ranked_course{"leaderboards.insert_ranked_course",
    "insert into rewards.ranked_courses (course_id) values ($1) on conflict do nothing"};

constexpr db::statement delete_ranked_course{
    "leaderboards.delete_ranked_course", "delete from rewards.ranked_courses where course_id = $1"};

// The student's own points are counted now, so they are right also while the cache is empty.
constexpr db::statement select_own_points{"leaderboards.select_own_points", R"(
    select r.course_id, coalesce(nullif(h.title, ''), r.course_id::text) as title, c.stepik_user_id, p.points, p.month_points,
      exists (select from rewards.leaderboard_opt_outs x where x.user_id = $1 and x.course_id = r.course_id) as is_hidden,
      array(select min(s.module_title) from learning.v_structure s left join learning.v_lesson_state l
          on l.course_id = s.course_id and l.lesson_id = s.lesson_id and l.stepik_user_id = c.stepik_user_id and l.passed
        where s.course_id = r.course_id and s.gradable_steps > 0 and not s.is_removed
        group by s.module_id having count(l.lesson_id) = count(*) order by min(s.module_position)) as medals
    from rewards.ranked_courses r join catalog.v_course_titles h using (course_id),
      rewards.leaderboard_participants(r.course_id) c, rewards.count_points(r.course_id, array[c.stepik_user_id]) p
    where c.user_id = $1 order by 2, 1)"};

constexpr db::statement select_nearby_ranks{"leaderboards.select_nearby_ranks", R"(
    with ranking as (select * from rewards.month_ranking($1))
    select rank, points, stepik_user_id = $2 as is_me from ranking
    where abs(rank - (select rank from ranking where stepik_user_id = $2)) <= 5 order by rank)"};

constexpr db::statement insert_opt_out{"leaderboards.insert_opt_out",
    "insert into rewards.leaderboard_opt_outs (user_id, course_id) values ($1, $2) on conflict do nothing"};

constexpr db::statement delete_opt_out{"leaderboards.delete_opt_out",
    "delete from rewards.leaderboard_opt_outs where user_id = $1 and course_id = $2"};

constexpr db::statement copy_opt_outs{"leaderboards.copy_opt_outs", R"(
    insert into rewards.leaderboard_opt_outs (user_id, course_id) select $2, course_id from rewards.leaderboard_opt_outs where user_id = $1
    on conflict do nothing)"};

constexpr db::statement delete_leaderboard_rows{"leaderboards.delete_leaderboard_rows", R"(
    with uncounted as (delete from rewards.leaderboard_entries where user_id = $1)
    delete from rewards.leaderboard_opt_outs where user_id = $1)"};

} // namespace

std::vector<leaderboard_setting> list_leaderboard_settings(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& course_ids)
{
    std::vector<leaderboard_setting> out;
    for (const auto& c : site::course_titles(tx, course_ids)) {
        const auto found = tx.exec(count_ranked, c.course_id);
        out.push_back({c.course_id, c.title, !found.empty(),
            found.empty() ? 0 : db::get<std::int64_t>(found[0], "ranked_student_count")});
    }
    return out;
}

leaderboard_setting set_leaderboard_enabled(db::transaction& tx, const site::actor& by,
    const site::staff_rights& rights, std::int64_t course_id, bool is_enabled)
{
    site::require_can_edit(rights, course_id, "course_id");
    const std::vector course_ids{course_id};
    if (site::course_titles(tx, course_ids).empty())
        throw site::request_error(
            site::error_kind::not_found, site::slug::course_not_found, "Course not found.", "course_id");
    if (tx.exec(is_enabled ? insert_ranked_course : delete_ranked_course, course_id).affected_rows() > 0)
        site::write_audit(tx, "rewards", by, "leaderboards.switch", "course/" + std::to_string(course_id),
            {{"is_enabled", !is_enabled}}, {{"is_enabled", is_enabled}});
    return list_leaderboard_settings(tx, course_ids).at(0);
}

std::vector<student_rank> list_student_ranks(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<student_rank> out;
    for (const auto& row : tx.exec(select_own_points, user_id)) {
        student_rank rank{db::get<std::int64_t>(row, "course_id"), db::get<std::string>(row, "title"),
            db::get<int>(row, "points"), db::get<int>(row, "month_points"), db::get<bool>(row, "is_hidden")};
        rank.medals = db::get<std::vector<std::string>>(row, "medals");
        rank.nearby_ranks = db::read_all<leaderboard_row>(
            tx.exec(select_nearby_ranks, rank.course_id, db::get<std::int64_t>(row, "stepik_user_id")));
        for (const auto& line : rank.nearby_ranks)
            if (line.is_me)
                rank.rank = line.rank;
        out.push_back(std::move(rank));
    }
    return out;
}

student_rank set_leaderboard_opt_out(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, bool is_hidden)
{
    tx.exec(is_hidden ? insert_opt_out : delete_opt_out, user_id, course_id);
    const auto all = list_student_ranks(tx, user_id);
    const auto found = std::ranges::find(all, course_id, &student_rank::course_id);
    if (found == all.end())
        throw site::not_found("You are not on the leaderboard of this course.", "course_id");
    return *found;
}

void merge_leaderboard_data(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(copy_opt_outs, from, to);
}

void delete_leaderboard_data(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_leaderboard_rows, user_id);
}

} // namespace coursegate::rewards
