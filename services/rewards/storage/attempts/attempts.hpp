// Taking an exam: rewards.exam_attempts and rewards.answers as a student changes them. Each function is a part of one
// transaction, so a crash before COMMIT leaves nothing, and each may be called again after a lost response.
//
// An attempt keeps its questions as they were drawn and shuffled. A student has at most one open attempt per exam.
// Only those who have passed see which questions they missed, because others could pass by elimination.
#pragma once

#include "domain/attempts/student_exam_status.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

// The columns of an attempt, and members of the API response.
BOOST_DESCRIBE_STRUCT(exam_attempt, (),
    (attempt_id, exam_id, is_preview, started_at, ends_at, submitted_at, is_open, remaining_ms,
        extra_time_seconds, question_count, pass_percent, correct_count, is_passed))

inline constexpr std::int64_t max_answer_version = (std::int64_t{1} << 53) - 1; // exact in JavaScript

// Submits the person's attempt first, if its time is over. Throws request_error (not_found) unless a template that is
// enabled names the exam, or the person has taken the exam, or is of its staff.
exam_taker load_exam_taker(db::transaction& tx, const site::visitor& viewer, const base::uuid& exam_id);

// The exams that the person may take or has taken, the oldest first.
std::vector<base::uuid> list_student_exams(db::transaction& tx, const base::uuid& user_id);

// Like load_exam_taker(), and no other transaction starts an attempt of this person until this one ends.
exam_taker lock_exam_taker(db::transaction& tx, const site::visitor& viewer, const base::uuid& exam_id);

// Draws the questions and starts the timer. `student` comes from lock_exam_taker() and has no blocker. A free attempt
// is used before a bought one. A staff preview replaces the person's earlier previews. Returns the attempt's id.
base::uuid start_attempt(db::transaction& tx, const base::uuid& user_id, const exam_taker& student);

// Throws request_error (not_found) for an attempt of somebody else.
exam_attempt find_own_attempt(db::transaction& tx, const base::uuid& user_id, const base::uuid& attempt_id);

// In the order in which they were drawn.
std::vector<answered_question> list_attempt_questions(db::transaction& tx, const base::uuid& attempt_id);

struct answer_input
{
    std::int64_t ordinal = 0; // from 0
    student_answer answer{};
    std::int64_t version = 0; // above 0; a later change has a higher one
};
struct saved_answer
{
    exam_attempt attempt{};
    std::optional<answered_question> stored{}; // nullopt: the attempt is over, and nothing was written
};
// Stores the answer unless the question has one of the same or a higher version, so a repeated or overtaken write
// changes nothing. Throws request_error: not_found, or invalid naming "ordinal", "selected_options" or "text".
saved_answer save_answer(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& attempt_id, const answer_input& write);

// Grades the attempt, publishes exam_finished, and enqueues the student for a certificate if the exam is passed.
// Changes nothing for an attempt that is submitted already.
void submit_attempt(db::transaction& tx, const base::uuid& attempt_id);

// For runtime::register_account_hooks. If both accounts have an open attempt of one exam, that of `from` is submitted.
void merge_attempts(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void delete_user_attempts(db::transaction& tx, const base::uuid& user_id);

struct unclear_answer
{
    std::size_t ordinal = 0;
    std::string text{};
    input::error_message clarification{};
};

// Submits the user's attempt, unless there is time left to ask about an answer: then it returns the first such answer.
std::optional<unclear_answer> submit_own_attempt(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& attempt_id);

} // namespace coursegate::rewards
