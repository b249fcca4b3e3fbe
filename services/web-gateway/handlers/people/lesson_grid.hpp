// A student's lessons in a course: a small square for each, module by module. One lesson is explained in
// detail, with what staff can do about it.
#pragma once

#include "storage/access_grants.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <optional>
#include <utility>

namespace coursegate::web_gateway {

// By course and lesson.
using manual_decisions_by_lesson = std::map<std::pair<std::int64_t, std::int64_t>, manual_decision>;

// The lesson that is explained.
struct selected_lesson
{
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::optional<trail_progress> progress{}; // with all its timestamps; nullopt: not begun
};

// Without `lesson_id` it picks the first lesson that is not unlocked. Nothing if there is no such lesson.
std::optional<selected_lesson> load_selected_lesson(const student_snapshot& snapshot,
    const std::optional<std::int64_t>& course_id, const std::optional<std::int64_t>& lesson_id);

// A course as student.html shows it.
nlohmann::json lesson_grid_json(const site::page_translator& tr, const student_snapshot& snapshot,
    const student_course& enrolled_course, const manual_decisions_by_lesson& decisions,
    const std::optional<selected_lesson>& explained);

} // namespace coursegate::web_gateway
