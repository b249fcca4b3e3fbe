// A student's status in an exam: previous attempts, and whether a new one may start.
//
// A student may start after completing the courses of an enabled template that requires the exam, if they have not
// passed, have an attempt left, and are past the waiting period. One Stepik account gets the free attempts once,
// whichever accounts link it. Staff with the `course` permission can preview the exam at any time, which does not
// count.
#pragma once

#include "domain/attempts/lessons_to_review.hpp"
#include "domain/attempts/question_draw_and_grading.hpp"
#include "domain/exams/exam_settings.hpp"
#include "domain/exams/question.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

// A row of the view timed_attempts, without its questions.
struct exam_attempt
{
    base::uuid attempt_id{};
    base::uuid exam_id{};
    bool is_preview = false;
    base::time_point started_at{};
    base::time_point ends_at{}; // including extensions for outages
    std::optional<base::time_point> submitted_at{};
    bool is_open = false;          // not submitted, and the grace period after `ends_at` is not over
    std::int64_t remaining_ms = 0; // until `ends_at`, by the database's clock; 0 afterwards
    int extra_time_seconds = 0;    // for outages
    int question_count = 0;
    int pass_percent = 0;
    std::optional<int> correct_count{}; // once submitted
    std::optional<bool> is_passed{};
};

// A question of an attempt with the answer that counts. `content` has the correct answers, which no student may get.
struct answered_question
{
    question content{};
    student_answer answer{};
    std::int64_t version = 0; // of the write that brought the answer; 0: no answer yet
};

// The first of these that applies keeps a person from starting an attempt.
// API: OwnExam.blocked_reason.
enum class attempt_blocker
{
    none,
    attempt_open,
    passed,
    no_questions,
    not_offered, // no template that is enabled names the exam
    courses_unfinished,
    no_attempts_left,
    cooldown, // the wait before a retake
};
BOOST_DESCRIBE_ENUM(attempt_blocker, none, attempt_open, passed, no_questions, not_offered,
    courses_unfinished, no_attempts_left, cooldown)

struct exam_taker
{
    exam settings{};
    bool is_offered = false;
    bool has_finished = false; // the courses of a template that is enabled and names the exam
    bool is_staff = false;     // may try the exam at any time, and the result does not count
    int attempts_left = 0;
    std::optional<base::time_point> retake_available_at{}; // in the future
    std::vector<exam_attempt> attempts{};                  // the newest first
    std::vector<lesson_result> lessons_to_review{};        // if the newest attempt failed

    bool has_passed() const
    {
        return std::ranges::any_of(attempts, [](const exam_attempt& attempt) {
            return !attempt.is_preview && attempt.is_passed.value_or(false);
        });
    }

    attempt_blocker start_blocker() const
    {
        using enum attempt_blocker;
        if (!attempts.empty() && !attempts.front().submitted_at)
            return attempt_open;
        if (has_passed() && !is_staff)
            return passed;
        if (settings.attempt_size() == 0)
            return no_questions;
        if (is_staff)
            return none;
        if (!has_finished)
            return is_offered ? courses_unfinished : not_offered;
        if (attempts_left == 0)
            return no_attempts_left;
        return retake_available_at ? cooldown : none;
    }
};

} // namespace coursegate::rewards
