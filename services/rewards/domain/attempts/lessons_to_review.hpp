// Chooses the lessons that a student should review after a failed attempt.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::rewards {

// How an attempt went in the questions on one lesson.
struct lesson_result
{
    std::int64_t lesson_id = 0; // 0: the questions without a lesson
    std::string title{};
    int asked = 0;
    int missed = 0; // answered incorrectly, or not at all
};

// Returns the lessons of the three topics with the most mistakes. Both lists are in the order of the course.
// A topic is a lesson, joined with its neighbours until it has two questions: a verdict on a single question would
// let the student find its answer by elimination. For the same reason, never show the counts.
std::vector<lesson_result> choose_lessons_to_review(const std::vector<lesson_result>& results);

} // namespace coursegate::rewards
