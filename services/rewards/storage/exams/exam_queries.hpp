// Reads rewards.exams and rewards.questions. The caller checks who may see them.
#pragma once

#include "domain/exams/exam_settings.hpp"
#include "domain/exams/question.hpp"

#include "coursegate/db/pool.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// The columns of an exam, and members of the API response.
BOOST_DESCRIBE_STRUCT(exam, (),
    (exam_id, course_id, title, questions_per_attempt, minutes, pass_percent, attempt_count,
        retake_wait_minutes, question_count))

std::optional<exam> find_exam(db::transaction& tx, const base::uuid& exam_id);

// The exams of these courses (nullopt: of all courses), the oldest first.
std::vector<exam> list_exams(db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses);

// In the order in which they were added, with their correct answers.
std::vector<question> list_questions(db::transaction& tx, const base::uuid& exam_id);

struct exam_lesson
{
    std::int64_t lesson_id = 0;
    std::string title{}; // with its number: "2.1 Loops"
};
BOOST_DESCRIBE_STRUCT(exam_lesson, (), (lesson_id, title))

// The lessons of the exam's course, in order.
std::vector<exam_lesson> list_exam_lessons(db::transaction& tx, const exam& exam);

// Throws request_error naming "lesson_id" if a lesson is given that is not one of these.
void validate_exam_lesson(db::transaction& tx, const exam& exam, std::optional<std::int64_t> lesson_id);

} // namespace coursegate::rewards
