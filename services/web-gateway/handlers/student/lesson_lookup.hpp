// Finds the lesson that a request names, in each of the student's courses that have it.
#pragma once

#include "domain/course.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/http/server.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// The next lesson, and the student's progress there.
struct following_lesson
{
    access_trail trail;
    stage current_stage = stage::being_decided;
    display_state state = display_state::locked;
};

struct found_lesson
{
    access_trail trail;
    stage current_stage = stage::being_decided;
    display_state state = display_state::locked;
    bool unlocks_with_previous = false; // as courses::visible_lesson has it
    std::optional<lesson> before{};
    std::optional<following_lesson> after{};
};

std::optional<found_lesson> find_lesson(
    const student_snapshot& snapshot, const student_course& enrolled_course, std::int64_t lesson_id);
std::optional<found_lesson> find_lesson(
    const student_snapshot& snapshot, std::int64_t course_id, std::int64_t lesson_id);

// Finds the lesson in all of the student's courses, or only in `course_id`. A deleted lesson whose video was moved
// yields its successor. Throws `request_error` (lesson_not_found) if no course has it.
std::vector<found_lesson> require_lesson_matches(
    const student_snapshot& snapshot, std::int64_t lesson_id, std::optional<std::int64_t> course_id);

// Read {id} of the path, and ?course= if present. A value that is not a number is lesson_not_found.
std::int64_t lesson_id_of(const http::request& request);
std::optional<std::int64_t> course_id_of(const http::request& request);

std::string path_of_lesson(std::int64_t lesson_id, std::int64_t course_id);

} // namespace coursegate::web_gateway
