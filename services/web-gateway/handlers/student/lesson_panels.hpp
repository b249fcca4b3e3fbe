// The panels around a lesson's video: the lesson list and the homework.
#pragma once

#include "domain/course.hpp"
#include "storage/student/homework.hpp"

#include "coursegate/courses/dashboard_view.hpp"
#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/texts/localizer.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

struct viewed_student;

// The data of lesson_row.part.html.
nlohmann::json lesson_list_item(const texts::localizer& tr, const courses::lesson_view& lesson,
    bool is_here = false, const viewed_student* student = nullptr);

// The data of lesson_list.part.html: {modules, finished_path}. `current` is a lesson in `snapshot`. `student` is set
// when a staff member views the lesson as that student.
nlohmann::json lesson_list_json(const texts::localizer& tr, const student_snapshot& snapshot,
    const access_trail& current, const viewed_student* student = nullptr);

// The data of homework.part.html; null if the student has sent nothing and can send nothing.
nlohmann::json homework_json(
    const texts::localizer& tr, const lesson_homework& homework, std::int64_t lesson_id);

} // namespace coursegate::web_gateway
