// The staff's page of one task: what the buyer sent, the result, and the actions on the task.
#include "domain/multiline_text.hpp"
#include "domain/url_paths.hpp"
#include "handlers/api/serialization.hpp"
#include "handlers/pages/formatting.hpp"
#include "handlers/pages/staff.hpp"
#include "storage/lease_completion.hpp"
#include "storage/legacy_worker_api_queries.hpp"
#include "storage/tasks.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <limits>
#include <utility>

namespace coursegate::fulfilment {
namespace {

using texts::msg;

struct task_view
{
    fulfilment::task task;
    std::string course_title;
    std::string buyer_email; // empty: the account is deleted
    std::string external_id; // the id that a legacy system's worker has given; empty: none
    site::contact_links links;
    std::vector<past_lease> past_leases;
    std::optional<fulfilment::task> earlier{}; // the task whose feedback `task` replies to
};

std::string task_status_text(const site::page_translator& tr, const task& task, bool is_own_lease)
{
    switch (task.state) {
    case task_state::waiting:
        return task.available_at > tr.now()
                   ? tr.text(msg("next retry {when}"), {{"when", tr.format_time(task.available_at)}})
                   : tr.text(msg("awaiting review"));
    case task_state::leased:
        return is_own_lease ? tr.text(msg("assigned to you until {when}"),
                                  {{"when", tr.format_time(*task.leased_until)}})
                            : tr.text(msg("assigned to {worker} until {when}"),
                                  {{"worker", task.worker.empty() ? tr.text(msg("someone")) : task.worker},
                                      {"when", tr.format_time(*task.leased_until)}});
    case task_state::done:
        return tr.text(msg("reviewed {when}"), {{"when", tr.time_ago(*task.ended_at)}});
    case task_state::failed:
        return tr.text(msg("review not completed"));
    case task_state::cancelled:
        return tr.text(msg("cancelled, not counted toward the limit"));
    }
    return {};
}

std::string lease_outcome_text(const site::page_translator& tr, const past_lease& lease)
{
    switch (lease.outcome) {
    case lease_outcome::done:
        return tr.text(msg("done"));
    case lease_outcome::failed:
        return tr.text(msg("review not completed"));
    case lease_outcome::expired:
        return tr.text(msg("timed out"));
    case lease_outcome::cancelled:
        break;
    }
    return tr.text(msg("cancelled, not counted toward the limit"));
}

// `result_text`: a result that was rejected, to fill the form in again.
page_response render_task_page(
    const context& ctx, const visitor& viewer, base::uuid task_id, std::string result_text, std::string error)
{
    const auto view = co_await ctx.db.snapshot([&](db::transaction& tx) {
        task_view out;
        out.task = load_visible_task(tx, site::rights_of(viewer), task_id);
        out.course_title = site::find_course_title(
            site::course_titles(tx, std::vector{out.task.course_id}), out.task.course_id);
        out.buyer_email = email_of(tx, out.task.user_id);
        out.links = {tx, viewer, {out.task.user_id}, site::right::homework};
        out.external_id = external_id_of(tx, task_id);
        out.past_leases = past_leases(tx, task_id);
        if (out.task.reply_to)
            out.earlier = load_visible_task(tx, site::rights_of(viewer), *out.task.reply_to);
        return out;
    });
    const auto& task = view.task;
    const site::page_translator tr(ctx.pages, viewer);
    const bool is_own_lease =
        task.state == task_state::leased && task.worker_id == worker_of(viewer).worker_id;
    const bool can_change = site::rights_of(viewer).can_edit(task.course_id);
    nlohmann::json data{{"title", task.title}, {"number", std::to_string(task.number)},
        {"path", path_of_task(task.task_id)}, {"email", view.buyer_email}, {"due", ""},
        {"status_text", task_status_text(tr, task, is_own_lease)}, {"sent", submission_json(tr, task)},
        {"is_open", !has_ended(task.state)}, {"is_done", task.state == task_state::done},
        {"is_failed", task.state == task_state::failed}, {"has_file", !task.file.empty()},
        {"typed", std::move(result_text)}, {"token", std::to_string(task.token)},
        {"is_own_lease", is_own_lease && can_change},
        {"can_claim", task.state == task_state::waiting && can_change},
        {"can_requeue", task.state == task_state::failed && can_change},
        {"can_cancel", next_state(task.state, task_trigger::cancelled).has_value() && can_change},
        {"has_answer", has_ended(task.state) && !task.result.empty()},
        {"feedback", site::markdown_to_html(task.result, 3)}, {"has_past", !view.past_leases.empty()},
        {"past", nlohmann::json::array()}};
    view.links.add_to(data, task.user_id);
    if (task.state == task_state::done && can_change)
        data["correction"] = {{"text", task.result}};
    data["course_title"] = view.course_title;
    data["external_id"] = view.external_id;
    if (task.due_at && !has_ended(task.state))
        data["due"] = task.is_late(tr.now())
                          ? tr.text(msg("was due {when}"), {{"when", tr.format_time(*task.due_at)}})
                          : tr.text(msg("due {when}"), {{"when", tr.format_time(*task.due_at)}});
    if (const auto& e = view.earlier)
        data["earlier"] = {{"number", std::to_string(e->number)}, {"path", path_of_task(e->task_id)},
            {"feedback", site::markdown_to_html(e->result, 3)}};
    for (const auto& l : view.past_leases)
        data["past"].push_back({{"when", tr.format_time(l.ended_at)}, {"worker", l.worker},
            {"outcome", lease_outcome_text(tr, l)}, {"feedback", site::markdown_to_html(l.result, 3)}});
    co_return render_staff_page(ctx, viewer, "task_review", "", std::move(data), error);
}

async::task<std::optional<task>> claim_task(const context& ctx, const visitor& viewer, base::uuid task_id)
{
    lease_filter filter;
    filter.courses = reviewable_courses(viewer);
    filter.task_id = task_id;
    lease_request params;
    params.assignee = worker_of(viewer);
    auto leased_tasks = co_await ctx.work.wait_and_lease_tasks(filter, params, std::chrono::seconds(0));
    co_return leased_tasks.empty() ? std::nullopt : std::optional(std::move(leased_tasks.front()));
}

// If the lease expired while the visitor was writing, and the task is still waiting, leases it again and
// repeats the report. The visitor then need not start over.
async::task<report_result> report_with_lease_retry(
    const context& ctx, const visitor& viewer, lease_report report)
{
    auto out = co_await ctx.work.submit_report(report);
    if (out.outcome == report_outcome::lost && out.state == task_state::waiting)
        if (const auto new_lease = co_await claim_task(ctx, viewer, report.task_id)) {
            report.token = new_lease->token;
            out = co_await ctx.work.submit_report(report);
        }
    co_return out;
}

} // namespace

page_response task_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    return render_task_page(ctx, viewer, id, "", "");
}

// Always a download, never rendered as a page, whatever the file contains.
page_response download_task_file(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        load_visible_task(tx, site::rights_of(viewer), id);
        return find_task_file(tx, id);
    });
    if (!found)
        throw site::not_found("This task has no attached file.");
    auto out = http::response::text(200, std::move(found->content), "application/octet-stream");
    out.headers.set(
        "Content-Disposition", "attachment; filename*=UTF-8''" + base::percent_encode(found->name));
    co_return out;
}

// Leases the task or, with a token, extends the visitor's lease. After a crash that follows the lease's commit, the
// task appears under "Assigned to you".
page_response handle_claim_task(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto token = form.text_or("token", "");
    form.reject_unread_fields();
    std::string error;
    if (token.empty()) {
        const auto leased_task = co_await claim_task(ctx, viewer, id);
        if (!leased_task)
            error =
                ctx.pages.text(viewer.language, msg("Another reviewer has just claimed this submission."));
    }
    else {
        auto report = make_lease_report(viewer, request, id);
        report.token = site::validate_number(token, "token", 0, std::numeric_limits<std::int64_t>::max());
        report.kind = report_kind::extended;
        co_await report_with_lease_retry(ctx, viewer, report);
    }
    if (!error.empty())
        co_return co_await render_task_page(ctx, viewer, id, "", error);
    co_return http::response::redirect(path_of_task(id));
}

// Reports a result, or corrects that of a task that is done. Idempotent: a resent form repeats the same result.
page_response handle_task_result(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    auto report = make_lease_report(viewer, request, id);
    report.token =
        site::validate_number(form.text("token"), "token", 0, std::numeric_limits<std::int64_t>::max());
    const auto decision = form.text("decision");
    const bool is_correction = decision == "correct";
    report.kind = decision == "done" || is_correction ? report_kind::done : report_kind::failed;
    const auto result_text = form.text("result");
    form.reject_unread_fields();
    auto work = [&]() -> async::task<void> {
        report.message = validate_multiline_text(result_text, "result",
            report.kind == report_kind::done ? max_result_length : max_reason_length, 1);
        if (is_correction) {
            const auto by = viewer.as_actor(request);
            co_await ctx.db.transact([&](db::transaction& tx) {
                site::require_can_edit(viewer, load_visible_task(tx, site::rights_of(viewer), id).course_id);
                if (!try_correct_result(tx, by, id, report.message))
                    throw site::not_found("This submission has no feedback.");
            });
            co_return;
        }
        const auto result = co_await report_with_lease_retry(ctx, viewer, report);
        if (result.outcome == report_outcome::lost || result.outcome == report_outcome::ended)
            throw site::invalid("result",
                input::error_message{
                    std::string(
                        msg("This submission is no longer assigned to you. Here is the text you entered:")),
                    {}});
        require_report_accepted(result);
    };
    const auto error = co_await site::catch_form_error_text(ctx.pages, viewer, work());
    if (!error.empty())
        co_return co_await render_task_page(ctx, viewer, id, result_text, error);
    co_return http::response::redirect(decision == "done" ? path_of_tasks() : path_of_task(id));
}

// Idempotent: a resent form changes nothing, and the page shows the task's current state.
page_response handle_requeue_task(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await site::catch_form_error_text(ctx.pages, viewer,
        ctx.db.transact([&](db::transaction& tx) { requeue_task(tx, by, site::rights_of(viewer), id); }));
    co_return http::response::redirect(path_of_task(id));
}

page_response handle_cancel_task(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    const auto reason = form.text("reason");
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            const auto message = site::validate_line(reason, "reason", max_reason_length, 1);
            cancel_task(tx, by, site::rights_of(viewer), id, message);
        }));
    if (!error.empty())
        co_return co_await render_task_page(ctx, viewer, id, "", error);
    co_return http::response::redirect(path_of_task(id));
}

} // namespace coursegate::fulfilment
