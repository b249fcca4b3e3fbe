// Creates and updates exams and their questions. An attempt that has begun keeps its questions, time and passing
// score.
//
// Each change is one transaction together with its audit row, which never has a correct answer. Changes of one exam
// wait for each other on its row. All functions throw request_error.
#pragma once

#include "domain/exams/exam_settings.hpp"
#include "domain/exams/question_validation.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/staff_rights.hpp"
#include "coursegate/site/visitor.hpp"

#include <nlohmann/json_fwd.hpp>

#include <array>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

inline constexpr int max_exams = 20; // of one course
inline constexpr int max_exam_title_length = 150;

struct exam_setting
{
    const char* name; // in the form and in the API
    int exam::* member;
    int min_value;
    int max_value;
};
inline constexpr std::array<exam_setting, 5> exam_settings{
    {{"questions_per_attempt", &exam::questions_per_attempt, 1, 100}, {"minutes", &exam::minutes, 1, 600},
        {"pass_percent", &exam::pass_percent, 1, 100}, {"attempt_count", &exam::attempt_count, 1, 100},
        {"retake_wait_minutes", &exam::retake_wait_minutes, 0, 30 * 24 * 60}}};

// not_found for an exam of a course that the staff member does not see.
exam load_viewable_exam(db::transaction& tx, const site::staff_rights& rights, const base::uuid& exam_id);
// Also forbidden for read-only staff, such as support. Correct answers are read only after this check.
exam load_editable_exam(db::transaction& tx, const site::staff_rights& rights, const base::uuid& exam_id);
// Like load_editable_exam(), and locks the exam. The functions below take what this returns.
exam lock_editable_exam(db::transaction& tx, const site::staff_rights& rights, const base::uuid& exam_id);

// The caller has checked the permission for the course. course_not_found, limit_reached.
exam create_exam(db::transaction& tx, const site::actor& by, exam desired);
// Takes the title and the settings from `desired`.
void update_exam_settings(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const exam& stored, const exam& desired);
// Requires `free_access` if a product has attempts at the exam. A withdrawn product counts, because it can return.
void authorize_free_attempts(db::transaction& tx, const site::visitor& viewer, const exam& exam);
// With its questions and results. exam_in_use while a certificate requires the exam, or somebody is taking it.
void delete_exam(db::transaction& tx, const site::actor& by, const exam& exam);

question find_question(db::transaction& tx, const exam& exam, const base::uuid& question_id); // not_found

// Compares the drafts with the exam, stores the new ones and gives them their ids. Returns how many.
int import_question_drafts(
    db::transaction& tx, const site::actor& by, const exam& exam, std::vector<question_draft>& drafts);
// Adds the question if its id is nil, and else replaces the one with this id. Returns it as it is stored.
// invalid_value naming "text" or "options", duplicate, not_found.
question save_question(db::transaction& tx, const site::actor& by, const exam& exam, question submitted);
// exam_in_use for the last question of an exam that a certificate requires: nobody could earn that any more.
void delete_question(
    db::transaction& tx, const site::actor& by, const exam& exam, const base::uuid& question_id);

// Writes a row about `exam` into the audit log of its course.
void audit_exam(db::transaction& tx, const site::actor& by, std::string_view action, const exam& exam,
    const nlohmann::json& before, const nlohmann::json& after);

} // namespace coursegate::rewards
