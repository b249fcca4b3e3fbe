// Exam results by student, and question statistics. Staff previews are excluded.
#pragma once

#include "domain/exams/exam_settings.hpp"
#include "domain/exams/question_quality.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/visitor.hpp"

#include <boost/describe/class.hpp>

#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

inline constexpr int max_granted_attempts = 20; // to one person for one exam

// The bad ones first, the others as they were added. Judged by the newest 1,000 attempts, and for each question only
// by those that began after its last change.
std::vector<assessed_question> list_assessed_questions(db::transaction& tx, const base::uuid& exam_id);

struct exam_totals
{
    int participants = 0;
    int passed = 0;
};
BOOST_DESCRIBE_STRUCT(exam_totals, (), (participants, passed))
exam_totals load_exam_totals(db::transaction& tx, const base::uuid& exam_id);

struct student_exam_result
{
    base::uuid user_id{};
    std::string name{};                 // may be empty
    std::optional<std::string> email{}; // nullopt: the account has none
    int attempts = 0;
    std::optional<int> best_percent{}; // nullopt: the only attempt is open
    bool is_passed = false;
    bool has_open_attempt = false;
    int attempts_left = 0;
    base::time_point last_started_at{};
};
// Its columns, and members of the API response.
BOOST_DESCRIBE_STRUCT(student_exam_result, (),
    (user_id, name, email, attempts, best_percent, is_passed, has_open_attempt, attempts_left,
        last_started_at))

struct exam_taker_filter
{
    std::string search{}; // a part of a name or an email; empty: everybody
    std::optional<base::uuid> user_id{};
};

// The latest first.
std::vector<student_exam_result> list_exam_results(
    db::transaction& tx, const base::uuid& exam_id, const exam_taker_filter& filter, int skip, int limit);

// Gives a taker one more attempt, ends the retake wait, and notifies them. Returns the attempts that are left. One
// transaction with the notification and the audit row. Throws request_error: not_found for somebody who has not taken
// the exam, limit_reached.
int grant_extra_attempt(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const exam& exam, const base::uuid& user_id);

// On an account merge the granted attempts add up; on account deletion they are removed.
void merge_granted_attempts(db::transaction& tx, const base::uuid& from, const base::uuid& to);
void delete_granted_attempts(db::transaction& tx, const base::uuid& user_id);

} // namespace coursegate::rewards
