#include "handlers/student_reader.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "handlers/progress_metrics.hpp"

namespace coursegate::stepik_sync {

student_reader::student_reader(stepik_client& stepik, db::pool& pool, token_store& tokens,
    const base::keyring& keys, const application& sign_in)
    : pool_(pool), gradebook_(stepik, keys),
      student_tokens_(stepik, token_refresh(stepik, tokens, sign_in), keys)
{}

progress_source& student_reader::source_of(const student_context& context)
{
    if (context.uses_token)
        return student_tokens_;
    return gradebook_;
}

async::task<base::result<progress_snapshot>> student_reader::read(
    const course_row& course, std::int64_t stepik_user_id, call_priority priority)
{
    const auto context = co_await pool_.transact(
        [&](db::transaction& tx) { return load_student_context(tx, course, stepik_user_id); });
    auto snapshot = co_await source_of(context).read(context, priority);
    if (snapshot.has_value() || !context.uses_token)
        co_return snapshot;
    co_return co_await report_token_failure(course.course_id, snapshot.error());
}

async::task<base::error> student_reader::report_token_failure(std::int64_t course_id, base::error error)
{
    if (error.code == stepik_errc::not_connected || error.code == stepik_errc::busy ||
        error.code == stepik_errc::rate_limited)
        co_return error;
    co_await pool_.transact([&](db::transaction& tx) { record_token_failure(tx, course_id, error.detail); });
    if (!is_transient_error(error))
        error.code = stepik_errc::refused;
    co_return error;
}

async::task<rows_saved> student_reader::save(const progress_snapshot& snapshot)
{
    co_return co_await pool_.transact([&](db::transaction& tx) {
        auto saved = save_progress_snapshot(tx, snapshot);
        outbox::add_envelopes(tx, saved.events);
        return saved;
    });
}

async::task<base::result<rows_saved>> student_reader::read_and_save(
    const course_row& course, std::int64_t stepik_user_id, call_priority priority)
{
    const auto snapshot = co_await read(course, stepik_user_id, priority);
    if (!snapshot.has_value())
        co_return snapshot.error();
    auto saved = co_await save(*snapshot);
    record_row_metrics(saved, /*malformed=*/snapshot->is_unreadable ? 1 : 0, read_source::scheduled_poll,
        std::chrono::steady_clock::now() - snapshot->last_byte_at);
    if (!snapshot->is_unreadable && saved.skipped == 0)
        co_return saved;
    const std::string error = snapshot->is_unreadable ? "the row is malformed" : saved.first_error;
    log::warning("could not parse gradebook row",
        {{"course_id", course.course_id}, {"stepik_user_id", stepik_user_id}, {"error", error}});
    // A row with some unreadable entries has been saved without them.
    if (snapshot->is_unreadable || !snapshot->results.has_value())
        co_return base::fail(stepik_errc::bad_response, error);
    co_return saved;
}

} // namespace coursegate::stepik_sync
