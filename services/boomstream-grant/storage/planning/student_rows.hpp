// Reads the facts about a batch of students, with one statement for each kind of fact.
#pragma once

#include "coursegate/db/transaction.hpp"
#include "domain/facts/student.hpp"
#include "storage/courses/course_settings.hpp"
#include "storage/planning/access_codes.hpp"

namespace coursegate::boomstream_grant {

struct loaded_student
{
    student_record record;
    std::vector<known_code> codes; // of the student's buyers, gone buyers last
    bool is_row_outdated = false;  // access.students has another Stepik ID, or an old time of reconciliation
};

struct student_batch
{
    base::time_point now{};                        // by the database's clock
    std::vector<course_row> courses;               // every course of the site
    course_map settings;                           // of the courses that concern these students
    std::map<base::uuid, loaded_student> students; // by user; only those with an account
};

// The statements about the students in the view named_students. The first one locks them, and returns those whom no
// other transaction holds.
std::vector<db::query> student_queries();

// `results` are those of student_queries(). A student who is not in reconcile_queue gets `default_priority`.
student_batch read_student_batch(db::transaction& tx, settings_cache& settings,
    const std::vector<pqxx::result>& results, call_priority default_priority);

} // namespace coursegate::boomstream_grant
