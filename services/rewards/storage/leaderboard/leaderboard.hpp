// Leaderboard storage: the per-course setting, a student's rank, and opting out.
//
// The leaderboard ranks this month's points (UTC). Lessons passed before the course was connected belong to no month.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

struct leaderboard_setting
{
    std::int64_t course_id = 0;
    std::string title;
    bool is_enabled = false;
    std::int64_t ranked_student_count = 0; // students with a rank this month
};
BOOST_DESCRIBE_STRUCT(leaderboard_setting, (), (course_id, title, is_enabled, ranked_student_count))

// One for each course of `course_ids` (nullopt: all courses), by title.
std::vector<leaderboard_setting> list_leaderboard_settings(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& course_ids);

// Idempotent. Throws request_error for a course that does not exist, or that `rights` do not allow editing.
leaderboard_setting set_leaderboard_enabled(db::transaction& tx, const site::actor& by,
    const site::staff_rights& rights, std::int64_t course_id, bool is_enabled);

// An anonymous row of the monthly leaderboard.
struct leaderboard_row
{
    std::int64_t rank = 0; // from 1
    int points = 0;        // of this month
    bool is_me = false;
};
BOOST_DESCRIBE_STRUCT(leaderboard_row, (), (rank, points, is_me))

struct student_rank
{
    std::int64_t course_id = 0;
    std::string title;
    int points = 0;
    int month_points = 0; // months begin at midnight UTC
    bool is_hidden = false;
    std::optional<std::int64_t> rank{}; // nullopt: hidden, or without points this month
    // The student, five before and five behind; empty without a rank.
    std::vector<leaderboard_row> nearby_ranks{};
    std::vector<std::string> medals{}; // the titles of the finished modules
};
BOOST_DESCRIBE_STRUCT(
    student_rank, (), (course_id, title, points, month_points, is_hidden, rank, nearby_ranks, medals))

// One for each course with a leaderboard in which the person takes part, by title.
std::vector<student_rank> list_student_ranks(db::transaction& tx, const base::uuid& user_id);

// Idempotent. Throws request_error (not found) unless list_student_ranks() has the course.
student_rank set_leaderboard_opt_out(
    db::transaction& tx, const base::uuid& user_id, std::int64_t course_id, bool is_hidden);

// A person who hid in either account stays hidden.
void merge_leaderboard_data(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void delete_leaderboard_data(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::rewards
