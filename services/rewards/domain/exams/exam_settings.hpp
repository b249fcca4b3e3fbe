// An exam's settings.
#pragma once

#include "coursegate/base/uuid.hpp"

#include <algorithm>
#include <cstdint>
#include <string>

namespace coursegate::rewards {

// The members' values are the defaults of a new exam.
struct exam
{
    base::uuid exam_id{};
    std::int64_t course_id = 0;
    std::string title{};
    int questions_per_attempt = 20; // maximum questions per attempt
    int minutes = 30;
    int pass_percent = 70;
    int attempt_count = 3;        // free attempts per student
    int retake_wait_minutes = 60; // between two attempts of one person
    int question_count = 0;       // not a setting: how many questions the exam has

    // The questions in one attempt. With 0 nobody can take the exam.
    int attempt_size() const { return std::min(questions_per_attempt, question_count); }
};

} // namespace coursegate::rewards
