// What a task is about: a lesson of the package's course, or the feedback on an earlier task.
#pragma once

#include "domain/package.hpp"
#include "storage/tasks.hpp"

#include <vector>

namespace coursegate::fulfilment {

struct course_lesson
{
    std::int64_t lesson_id = 0;
    std::string title;
};
// In the course's order; empty until the course has been read from Stepik.
std::vector<course_lesson> lessons_of(db::transaction& tx, std::int64_t course_id);

// The buyer's own task of this package, with its feedback. Throws `request_error` (invalid_value, "reply_to") for any
// other.
task load_reviewed_task(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& package_id, const base::uuid& task_id);

// Stores the lesson and the earlier task that `content` names, in the transaction that makes the task. A reply belongs
// to the lesson of the earlier task, and has its link unless it brings a link or a file. Throws `request_error`
// (invalid_value) naming "lesson_id" or "reply_to".
void save_task_topic(db::transaction& tx, const base::uuid& task_id, const base::uuid& user_id,
    const package& package, const submission& content);

} // namespace coursegate::fulfilment
