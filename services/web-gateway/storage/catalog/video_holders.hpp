// Counts the students from whom a change would take a video, or to whom it would give one.
#pragma once

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <vector>

namespace coursegate::web_gateway {

// Those who have unlocked any of the lessons, or for whom one is being unlocked.
int count_video_holders(
    db::transaction& tx, std::int64_t course_id, const std::vector<std::int64_t>& lessons);

// Those who have earned the lesson `to`, which has no video, and have not unlocked the lesson `from`.
int count_students_gaining_by_move(
    db::transaction& tx, std::int64_t course_id, std::int64_t from, std::int64_t to);

// The course's students who have not unlocked the lesson, and so can watch it only while it is free.
int count_free_viewers(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id);

} // namespace coursegate::web_gateway
