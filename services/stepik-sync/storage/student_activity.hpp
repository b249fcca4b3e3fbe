// Stores what the polling policy needs to know about a student: the last change, and the last sync.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"
#include "storage/polling_demand.hpp"

#include <cstdint>
#include <vector>

namespace coursegate::stepik_sync {

// Pairs of a student and a lesson, as two parallel arrays for SQL. A student appears once for each lesson in which they
// solved a task, and with `no_lesson` if their results changed in another way, such as by a wrong submission.
struct changed_results
{
    static constexpr std::int64_t no_lesson = 0;

    std::vector<std::int64_t> students;
    std::vector<std::int64_t> lessons;

    void add(std::int64_t student_id, std::int64_t lesson_id)
    {
        students.push_back(student_id);
        lessons.push_back(lesson_id);
    }
};

// Makes the students active. Call it in the transaction that has written their progress.
void record_activity(
    db::transaction& tx, std::int64_t course_id, const changed_results& changed, base::time_point read_at);

// Records that a scheduled poll of the student has ended, which decides when the next one is due.
void record_poll(db::transaction& tx, const planned_poll& planned, bool has_failed);

// Makes the students active, and due until one read succeeds. `students` has no duplicates.
void request_reads(db::transaction& tx, std::int64_t course_id, const std::vector<std::int64_t>& students);

// A student who has asked for a read is probably about to pass something, and so becomes active.
void record_served_request(db::transaction& tx, std::int64_t course_id, std::int64_t student);

} // namespace coursegate::stepik_sync
