// Reads one student from the source of progress that is stored for the course.
#pragma once

#include "handlers/gradebook_progress_source.hpp"
#include "handlers/token_progress_source.hpp"

namespace coursegate::stepik_sync {

class student_reader
{
public:
    // `sign_in`: the Stepik application that students authorise.
    student_reader(stepik_client& stepik, db::pool& pool, token_store& tokens, const base::keyring& keys,
        const application& sign_in);

    // Errors: stepik_errc. Whatever Stepik refuses to a student's token is `refused` or `not_connected`, so that the
    // other codes always describe the author's application or Stepik itself.
    async::task<base::result<progress_snapshot>> read(
        const course_row& course, std::int64_t stepik_user_id, call_priority priority);

    // Saves progress and its events in one transaction. After a crash before the commit, the next read finds the same
    // progress.
    async::task<rows_saved> save(const progress_snapshot& snapshot);

    // read() and save(). An unreadable row is logged, and is `bad_response`.
    async::task<base::result<rows_saved>> read_and_save(
        const course_row& course, std::int64_t stepik_user_id, call_priority priority);

private:
    progress_source& source_of(const student_context& context);
    async::task<base::error> report_token_failure(std::int64_t course_id, base::error error);

    db::pool& pool_;
    gradebook_source gradebook_;
    token_source student_tokens_;
};

} // namespace coursegate::stepik_sync
