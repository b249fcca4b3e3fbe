// Loads what the stored course structure knows about the steps that gradebook rows list.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "domain/changed_lessons.hpp"

namespace coursegate::stepik_sync {

struct course_steps
{
    recent_steps recent;
    std::map<std::int64_t, lesson_steps> lessons; // the lessons that lack a step in `unpassed`
};

// `unpassed`: the rows' unpassed_steps(). Returns one statement to batch with others, because every round trip delays a
// student's video.
db::query course_steps_query(std::int64_t course_id, const std::vector<step_result>& unpassed);
course_steps parse_course_steps(const pqxx::result& rows);

} // namespace coursegate::stepik_sync
