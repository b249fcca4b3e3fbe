// A snapshot of one student's progress from either source: the context that is loaded first, and how it is saved.
#pragma once

#include "coursegate/db/pool.hpp"
#include "storage/course_row.hpp"
#include "storage/gradebook_row_writer.hpp"

#include <chrono>
#include <optional>
#include <vector>

namespace coursegate::stepik_sync {

struct student_context
{
    course_row course;
    std::int64_t stepik_user_id = 0;
    bool uses_token = false;      // the course's source is students' tokens
    base::time_point loaded_at{}; // the database's clock at loaded_at_steady
    std::chrono::steady_clock::time_point loaded_at_steady{};

    // Only a sync with a token needs the rest.
    bool has_structure = false;
    std::optional<std::int64_t> learners_group;
    bool is_first = true; // the student was never read with a token in this course
    bool is_enrolled = false;
    bool is_teacher = false;
    std::optional<base::time_point> date_joined;
    std::optional<base::time_point> last_viewed;
    std::optional<base::time_point> enrollment_checked_at;
    std::vector<step_result> tasks; // all gradable steps, in the course's order

    base::time_point database_time(std::chrono::steady_clock::time_point time) const
    {
        return loaded_at + std::chrono::duration_cast<base::duration>(time - loaded_at_steady);
    }
};

struct progress_snapshot
{
    student_context context;
    std::optional<grade_row> row; // nullopt: not enrolled, or is_unreadable; its raw `results` are empty
    base::result<grade_results> results = grade_results{};
    bool is_unreadable = false; // the response had a row that could not be understood
    // With a token: Stepik was asked about the enrollment; otherwise the stored one is assumed.
    bool has_checked_enrollment = false;
    std::chrono::steady_clock::time_point last_byte_at{};

    base::time_point read_at() const { return context.database_time(last_byte_at); }
};

student_context load_student_context(
    db::transaction& tx, const course_row& course, std::int64_t stepik_user_id);

// Saves the row with save_rows(), whose guarantees apply; the caller adds the events to the outbox. A student whose
// own token says "not enrolled" leaves the course. A row that is missing in the gradebook changes nothing here,
// because the credentials may have lost their permissions (lookup_store decides).
rows_saved save_progress_snapshot(
    db::transaction& tx, const progress_snapshot& snapshot, const events::cause& cause = {});

// Counts a failed sync with a token towards the course's health. The next saved sync resets the count.
void record_token_failure(db::transaction& tx, std::int64_t course_id, const std::string& error);

} // namespace coursegate::stepik_sync
