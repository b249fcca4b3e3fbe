// The courses as anybody may see them: modules and lessons, and nothing about a person.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/courses/view.hpp"
#include "coursegate/db/pool.hpp"

namespace coursegate::telegram_bot {

// Like courses::look_at_courses, but without a student; usually one statement.
async::task<courses::student_view> look_at_public_courses(db::pool& db);

} // namespace coursegate::telegram_bot
