#include "handlers/on_sync_requested.hpp"

#include "handlers/progress_metrics.hpp"

namespace coursegate::stepik_sync {

namespace {

// Both students and authors read this, so it has no error codes or internal names.
std::string user_message_for(const base::error& error)
{
    if (error.code == stepik_errc::unreachable || error.code == stepik_errc::server_error ||
        error.code == stepik_errc::bad_response)
        return "Stepik did not respond. Try again in a minute.";
    if (error.code == stepik_errc::not_connected)
        return "In this course, progress syncs only after the student connects Stepik.";
    if (error.code == stepik_errc::busy)
        return "Stepik is responding slowly. Try again in a minute.";
    if (error.code == stepik_errc::rate_limited)
        return "The Stepik rate limit was reached. Try again in a few minutes.";
    return "The course has a Stepik connection problem. The author can find details in the course settings.";
}

} // namespace

on_sync_requested::on_sync_requested(
    student_reader& reader, request_store& requests, request_shares& shares, connection_monitor& monitor)
    : reader_(&reader), requests_(&requests), shares_(&shares), monitor_(&monitor)
{}

async::task<events::verdict> on_sync_requested::operator()(
    const events::sync_requested& request, events::message_context& context) const
{
    const auto cause = context.envelope.as_cause();
    const auto claim = co_await requests_->begin_request(request, cause);
    if (claim.is_answered)
        co_return events::verdict::ack();
    if (!claim.course.is_connected) {
        const std::string detail = "This course is not connected, or its author has paused it.";
        co_await requests_->fail_request(request, detail, cause);
        co_return events::verdict::ack();
    }
    const auto admission =
        shares_->try_admit({request.course_id, request.stepik_user_id, std::chrono::steady_clock::now()},
            claim.has_other_courses);
    if (!admission) {
        const std::string detail = "Many checks are waiting. This one will be made automatically.";
        co_await requests_->fail_request(request, detail, cause);
        co_return events::verdict::ack();
    }
    const auto snapshot = co_await reader_->read(claim.course, request.stepik_user_id, call_priority::urgent);
    if (!snapshot.has_value()) {
        if (!is_object_specific_error(snapshot.error()))
            co_await monitor_->record_failure(claim.course, snapshot.error());
        const std::string detail = user_message_for(snapshot.error());
        co_await requests_->fail_request(request, detail, cause);
        co_return events::verdict::ack();
    }
    if (snapshot->is_unreadable) {
        const std::string detail = "Stepik returned an invalid response.";
        co_await requests_->fail_request(request, detail, cause);
        co_return events::verdict::ack();
    }
    const auto saved = co_await requests_->complete_request(request, *snapshot, cause);
    record_row_metrics(saved, /*malformed=*/0, read_source::refresh_request,
        std::chrono::steady_clock::now() - snapshot->last_byte_at);
    co_return events::verdict::ack();
}

} // namespace coursegate::stepik_sync
