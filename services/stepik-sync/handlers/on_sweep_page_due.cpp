#include "handlers/on_sweep_page_due.hpp"

#include "coursegate/stepik/gradebook_visibility.hpp"
#include "handlers/progress_metrics.hpp"

namespace coursegate::stepik_sync {

namespace {

void report_saved_page(const page_claim& claim, const grades_page& page, const rows_saved& saved,
    std::chrono::steady_clock::time_point received_at, events::message_context& context)
{
    record_page_metric("ok");
    record_row_metrics(saved, page.malformed,
        claim.is_first_sweep ? read_source::first_sweep : read_source::sweep,
        std::chrono::steady_clock::now() - received_at);
    const auto& first_error = page.malformed > 0 ? page.first_error : saved.first_error;
    if (!first_error.empty())
        context.log.warning("could not parse gradebook rows",
            {{"course_id", claim.course.course_id}, {"page", claim.page},
                {"rows", page.malformed + saved.skipped}, {"first", first_error}});
}

} // namespace

on_sweep_page_due::on_sweep_page_due(stepik_client& stepik, sweep_store& sweeps, structure_store& structure,
    connection_monitor& monitor, const base::keyring& keys)
    : stepik_(&stepik), sweeps_(&sweeps), structure_(&structure), monitor_(&monitor), keys_(&keys)
{}

async::task<events::verdict> on_sweep_page_due::operator()(
    const events::sweep_page_due& event, events::message_context& context) const
{
    const auto claim = co_await sweeps_->claim_sweep_page(event, context.envelope.id);
    if (!claim)
        co_return events::verdict::ack();
    if (!claim->course.is_connected) {
        co_await sweeps_->abandon_sweep(*claim);
        co_return events::verdict::ack();
    }
    const auto app = decrypt_credentials(*keys_, claim->course);
    if (!app.has_value()) {
        co_await monitor_->record_failure(claim->course, app.error());
        co_await sweeps_->fail_sweep_page(*claim, /*is_permanent=*/true);
        record_page_metric("failed");
        co_return events::verdict::ack();
    }
    const bool was_read = co_await read_page(*claim, *app, context);
    if (was_read && event.page == 1)
        co_await fetch_course_info(claim->course, *app);
    co_return events::verdict::ack();
}

async::task<bool> on_sweep_page_due::read_page(
    const page_claim& claim, const application& app, events::message_context& context) const
{
    page_saved saved;
    {
        auto response = co_await stepik_->fetch_grades_page(app, claim.page);
        if (!response.has_value()) {
            co_await handle_page_error(claim, app, response.error(), context);
            co_return false;
        }
        const grades_page& page = response->page;
        const int row_count = static_cast<int>(page.rows.size()) + page.malformed;
        // Stepik reportedly keeps has_next true beyond the last row, so an empty page also ends the sweep.
        const bool is_last = !page.has_next || row_count == 0;
        if (claim.page == 1 && is_last && stepik::lists_too_few(page.student_count(), claim.learners_count)) {
            response->permit.release(); // the next call needs a permit, and this may be the only one
            if (co_await end_sweep_if_withheld(claim, app, page.student_count()))
                co_return false;
        }
        const rows_to_save rows{.course_id = app.course_id,
            .rows = &page.rows,
            .read_at = claim.database_time(response->last_byte_at),
            .first_sweep = claim.is_first_sweep,
            .read_results = parse_results,
            .cause = context.envelope.as_cause()};
        saved = co_await sweeps_->save_page(claim, is_last, row_count, page.malformed, rows);
        report_saved_page(claim, page, saved.rows, response->last_byte_at, context);
    } // frees the response's memory and its permit

    if (claim.was_unhealthy)
        co_await monitor_->record_success(app.course_id);
    else if (saved.sweep_ended && claim.page > 1) // after the first page, fetch_course_info() does it
        co_await monitor_->evaluate_health(app.course_id);
    co_return true;
}

async::task<void> on_sweep_page_due::handle_page_error(const page_claim& claim, const application& app,
    base::error error, events::message_context& context) const
{
    if (error.code == stepik_errc::rate_limited || error.code == stepik_errc::busy) {
        co_await sweeps_->postpone_sweep_page(claim);
        record_page_metric("postponed");
    }
    else if (error.code == stepik_errc::not_found && claim.page > 1) {
        const bool is_beyond_end = co_await sweeps_->handle_missing_page(claim);
        record_page_metric(is_beyond_end ? "beyond" : "failed");
        if (!is_beyond_end)
            context.log.info("Stepik did not find a gradebook page that the sweep expected",
                {{"course_id", app.course_id}, {"page", claim.page}});
    }
    else if (error.code == stepik_errc::forbidden)
        co_await handle_forbidden(claim, app, error);
    else {
        co_await monitor_->record_failure(claim.course, error);
        co_await sweeps_->fail_sweep_page(claim, /*is_permanent=*/!is_transient_error(error));
        record_page_metric("failed");
    }
}

async::task<bool> on_sweep_page_due::end_sweep_if_withheld(
    const page_claim& claim, const application& app, int students) const
{
    const auto course = co_await fetch_course_info(claim.course, app);
    if (!course)
        co_await sweeps_->fail_sweep_page(claim, /*is_permanent=*/true);
    else if (stepik::is_gradebook_withheld(students, course->learners_count, !course->needed_plan.empty()))
        co_await record_denial(
            claim, *course, base::fail(stepik_errc::forbidden, "the gradebook lists too few students"));
    else
        co_return false;
    co_return true;
}

async::task<void> on_sweep_page_due::handle_forbidden(
    const page_claim& claim, const application& app, base::error refusal) const
{
    record_page_metric("refused");
    const auto course = co_await fetch_course_info(claim.course, app);
    if (!course) {
        co_await sweeps_->fail_sweep_page(claim, /*is_permanent=*/true);
        co_return;
    }
    co_await record_denial(claim, *course, std::move(refusal));
}

async::task<void> on_sweep_page_due::record_denial(
    const page_claim& claim, const course_response& course, base::error refusal) const
{
    const bool uses_tokens =
        co_await sweeps_->handle_gradebook_denied(claim, course.needed_plan, course.is_admin);
    if (uses_tokens)
        co_await monitor_->evaluate_health(course.id);
    else
        co_await monitor_->record_failure(claim.course, refusal);
}

async::task<std::optional<course_response>> on_sweep_page_due::fetch_course_info(
    const course_row& stored_course, const application& app) const
{
    const auto course = co_await stepik_->fetch_course(app);
    if (!course.has_value()) {
        co_await monitor_->record_failure(stored_course, course.error());
        co_return std::nullopt;
    }
    co_await monitor_->record_course_info(app.course_id, *course);
    co_await structure_->save_course_info(
        app.course_id, course->learners_count, course->learners_group, course->version_tag);
    co_return *course;
}

} // namespace coursegate::stepik_sync
