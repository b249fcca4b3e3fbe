#include "handlers/token_progress_source.hpp"

#include "domain/polling_policy.hpp"
#include "domain/step_selection.hpp"
#include "handlers/connection_monitor.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {

namespace {

grade_row stored_row_of(const student_context& context)
{
    grade_row row;
    row.user = context.stepik_user_id;
    row.is_teacher = context.is_teacher;
    row.date_joined = context.date_joined;
    row.last_viewed = context.last_viewed;
    return row;
}

bool has_solved_more(const progress_snapshot& snapshot)
{
    return std::ranges::count_if(snapshot.results->steps, &step_result::is_passed) >
           std::ranges::count_if(snapshot.context.tasks, &step_result::is_passed);
}

} // namespace

async::task<base::result<progress_snapshot>> token_source::read(
    const student_context& context, call_priority priority)
{
    if (!context.has_structure)
        co_return base::fail(stepik_errc::busy, "the course tasks have not been synced yet");
    student_access student;
    student.course_id = context.course.course_id;
    student.stepik_user_id = context.stepik_user_id;
    // Stepik may revoke an access token early, so a 401 gets a second attempt with a refreshed one.
    for (bool is_retry = false;; is_retry = true) {
        const auto token = co_await tokens_.access_token(context.stepik_user_id, student.token, priority);
        if (!token.has_value())
            co_return token.error();
        student.token = *token;
        progress_snapshot snapshot;
        snapshot.context = context;
        const auto error = co_await read_with_token(student, snapshot, priority);
        snapshot.last_byte_at = std::chrono::steady_clock::now();
        if (!error)
            co_return snapshot;
        if (is_retry || error->code != stepik_errc::token_refused)
            co_return *error;
    }
}

async::task<token_source::failure> token_source::read_with_token(
    const student_access& student, progress_snapshot& snapshot, call_priority priority)
{
    const auto& context = snapshot.context;
    if (context.is_enrolled)
        snapshot.row = stored_row_of(context);
    const bool trusts_enrollment =
        context.is_enrolled && !context.is_teacher &&
        context.enrollment_checked_at > context.loaded_at - std::chrono::seconds(enrollment_check_seconds);
    failure error;
    if (!trusts_enrollment)
        error = co_await read_enrollment(student, snapshot, priority);
    if (error || !snapshot.row || snapshot.row->is_teacher)
        co_return error;
    if (!snapshot.row->date_joined)
        error = co_await read_joining_date(snapshot, priority);
    if (!error)
        error = co_await read_tasks(student, snapshot, priority);
    // If "Refresh progress" finds nothing new, check the enrollment too, so that the response can say that the student
    // has left.
    if (!error && trusts_enrollment && priority == call_priority::urgent && !has_solved_more(snapshot))
        error = co_await read_enrollment(student, snapshot, priority);
    co_return error;
}

// Only `enrollment: null` means "not enrolled". A hidden course or a missing field keeps the stored enrollment.
async::task<token_source::failure> token_source::read_enrollment(
    const student_access& student, progress_snapshot& snapshot, call_priority priority)
{
    const auto course = co_await stepik_.course_of_student(student, priority);
    if (!course.has_value()) {
        const auto code = course.error().code;
        if (code == stepik_errc::forbidden || code == stepik_errc::not_found)
            co_return std::nullopt;
        co_return course.error();
    }
    if (course->is_enrolled == false && (snapshot.context.is_enrolled || priority == call_priority::urgent))
        if (const auto error = co_await verify_token(student, priority))
            co_return error;
    snapshot.has_checked_enrollment = course->is_enrolled.has_value();
    if (course->is_enrolled == true) {
        snapshot.row = snapshot.row.value_or(stored_row_of(snapshot.context));
        snapshot.row->is_teacher = course->is_assistant;
    }
    else if (course->is_enrolled == false)
        snapshot.row.reset();
    co_return std::nullopt;
}

// Stepik may treat a revoked token as a guest's, and then returns nothing instead of an error.
async::task<token_source::failure> token_source::verify_token(
    const student_access& student, call_priority priority)
{
    const auto is_own = co_await stepik_.is_token_of(student, student.stepik_user_id, priority);
    if (!is_own.has_value())
        co_return is_own.error();
    if (!*is_own)
        co_return base::fail(stepik_errc::token_refused, "Stepik takes the student for a guest");
    co_return std::nullopt;
}

// The date is stored once, so an outage fails the sync instead of storing the fallback.
async::task<token_source::failure> token_source::read_joining_date(
    progress_snapshot& snapshot, call_priority priority)
{
    const auto& context = snapshot.context;
    snapshot.row->date_joined = context.loaded_at; // the student's first connection to this course
    const auto app = decrypt_credentials(keys_, context.course);
    if (!context.learners_group || !app.has_value())
        co_return std::nullopt;
    const auto date =
        co_await stepik_.fetch_joining_date(*app, *context.learners_group, context.stepik_user_id, priority);
    if (!date.has_value() && is_transient_error(date.error()))
        co_return date.error();
    if (date.has_value() && date->has_value())
        snapshot.row->date_joined = *date;
    co_return std::nullopt;
}

async::task<token_source::failure> token_source::read_tasks(
    const student_access& student, progress_snapshot& snapshot, call_priority priority)
{
    task_selection selection(snapshot.context.tasks);
    auto& last_viewed = snapshot.row->last_viewed;
    for (auto ids = selection.next_step_ids(ids_per_call); !ids.empty();
        ids = selection.next_step_ids(ids_per_call))
    {
        const auto response = co_await stepik_.fetch_progresses(student, ids, priority);
        if (!response.has_value())
            co_return response.error();
        if (response->items.empty())
            if (const auto error = co_await verify_token(student, priority))
                co_return error;
        for (const auto& step : response->items) {
            if (step.is_passed)
                selection.mark_passed(step.id);
            last_viewed = std::max(last_viewed, step.last_viewed);
        }
    }
    // A step is viewed before it is solved, so Stepik's time would date a new pass too early.
    if (selection.has_new_progress() && !snapshot.context.is_first)
        last_viewed = snapshot.context.database_time(std::chrono::steady_clock::now());
    snapshot.results->steps = selection.tasks();
    sort_and_merge_steps(snapshot.results->steps);
    snapshot.row->results_digest = digest_of_steps(snapshot.results->steps);
    co_return std::nullopt;
}

} // namespace coursegate::stepik_sync
