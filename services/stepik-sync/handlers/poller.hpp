// Runs the schedule, and reads the students and submissions that it plans. Only the leader gets a plan, so instances do
// not read the same student twice.
//
// A planned poll is not stored. After a crash before its progress commits, the student is still due, and the next
// leader plans the poll again. Progress and its events commit together. A crash after that loses only the student's
// longer backoff. A former leader's late poll is safe, because a pass is stored and published only once.
#pragma once

#include "coursegate/async/task_group.hpp"
#include "handlers/student_reader.hpp"
#include "handlers/submission_reader.hpp"
#include "storage/sweep_store.hpp"

#include <set>

namespace coursegate::stepik_sync {

class poller
{
public:
    poller(sweep_store& sweeps, student_reader& reader, submission_reader& submissions, db::pool& pool)
        : sweeps_(sweeps), reader_(reader), submissions_(submissions), pool_(pool)
    {}

    // One tick of the schedule. The polls run in `background`, because a timer that waits for Stepik makes the daemon
    // unready. Throws base::dependency_down.
    async::task<schedule_report> tick(async::task_group& background);

private:
    async::task<void> poll_student(planned_poll planned);
    async::task<void> poll_lesson(planned_lesson_poll planned);

    sweep_store& sweeps_;
    student_reader& reader_;
    submission_reader& submissions_;
    db::pool& pool_;
    std::set<planned_call> calls_in_flight_;
};

} // namespace coursegate::stepik_sync
