// The progress of listed people in each of their courses, for the table of students.
#pragma once

#include "storage/people/student_list.hpp"

namespace coursegate::web_gateway {

struct course_progress
{
    int person = 0;                               // an index into the list
    std::optional<std::int64_t> course_id{};      // nullopt: the person is in none of the courses
    std::optional<std::int64_t> stepik_user_id{}; // only if Stepik lists the person in this course
    std::optional<base::time_point> joined_at{};
    std::optional<base::time_point> last_viewed{};
    std::optional<base::time_point> left_at{};
    int passed = 0;          // lessons
    int lessons = 0;         // that count (courses/progress.hpp)
    std::string next_lesson; // the title of the first of them that is not passed
    int open_lessons = 0;
    std::optional<base::time_point> own_end{};
    std::optional<base::time_point> closed_at{};
};

// At least one row for each person, in the order of `people`. One statement.
std::vector<course_progress> load_students_progress(db::transaction& tx,
    const std::vector<student_list_item>& people, const std::vector<std::int64_t>& courses);

} // namespace coursegate::web_gateway
