// Daily activity: who studies, who got which video, and how many lessons were passed on each of the last days. Passes
// that were backfilled when a course was connected are not counted.
#pragma once

#include "domain/course.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct daily_activity
{
    int studied = 0;         // people seen on Stepik today
    int passed = 0;          // people who have passed a lesson today
    std::vector<int> passes; // lessons passed, one entry per day; today is the last
};

// `days`: the start of each day, and the end of the last.
daily_activity load_daily_activity(
    db::transaction& tx, const std::vector<std::int64_t>& courses, const std::vector<base::time_point>& days);

struct enrollment_count
{
    std::int64_t people = 0;
    bool is_exact = true; // false in a large school, where a person counts once per course
};
enrollment_count count_enrolled(db::transaction& tx, const std::vector<std::int64_t>& courses);

struct recent_unlock
{
    base::uuid grant_id{};
    base::uuid user_id{};
    std::string email;
    std::string lesson_title;
    grant_state state = grant_state::pending; // never revoked; a broken video shows as failed or pending
    base::time_point at{};
};

// The last grant of each student, newest first.
std::vector<recent_unlock> list_recent_unlocks(
    db::transaction& tx, const std::vector<std::int64_t>& courses, int limit);

} // namespace coursegate::web_gateway
