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

using texts::say;

struct task_view
{
    task what;
    std::string course_title;
    std::string buyer_email; // empty: the account is deleted
    std::string external_id; // the id that a legacy system's worker has given; empty: none
    site::contact_links links;
    std::vector<past_lease> past;
    std::optional<task> earlier{}; // the task whose feedback `what` replies to
};

std::string task_status_text(const site::page_translator& tr, const task& task, bool is_mine)
{
    switch (task.state) {
    case task_state::waiting:
        return task.available_at > tr.now()
                   ? tr.text(say("next retry {when}"), {{"when", tr.format_time(task.available_at)}})
                   : tr.text(say("awaiting review"));
    case task_state::leased:
        return is_mine ? tr.text(say("assigned to you until {when}"),
                             {{"when", tr.format_time(*task.leased_until)}})
                       : tr.text(say("assigned to {worker} until {when}"),
                             {{"worker", task.worker.empty() ? tr.text(say("someone")) : task.worker},
                                 {"when", tr.format_time(*task.leased_until)}});
    case task_state::done:
        return tr.text(say("reviewed {when}"), {{"when", tr.time_ago(*task.ended_at)}});
    case task_state::failed:
        return tr.text(say("review not completed"));
    case task_state::cancelled:
        return tr.text(say("cancelled, not counted toward the limit"));
    }
    return {};
}

std::string lease_outcome_text(const site::page_translator& tr, const past_lease& lease)
{
    if (lease.outcome == "done")
        return tr.text(say("done"));
    if (lease.outcome == "failed")
        return tr.text(say("review not completed"));
    return lease.outcome == "expired" ? tr.text(say("timed out"))
                                      : tr.text(say("cancelled, not counted toward the limit"));
}

// `entered`: a result that was rejected, to fill the form in again.
page_response render_task_page(
    const context& ctx, const visitor& who, base::uuid task_id, std::string entered, std::string error)
{
    const auto view = co_await ctx.db.snapshot([&](db::transaction& tx) {
        task_view out;
        out.what = load_visible_task(tx, site::rights_of(who), task_id);
        out.course_title = site::find_course_title(
            site::course_titles(tx, std::vector{out.what.course_id}), out.what.course_id);
        out.buyer_email = email_of(tx, out.what.user_id);
        out.links = {tx, who, {out.what.user_id}, site::right::homework};
        out.external_id = external_id_of(tx, task_id);
        out.past = past_leases(tx, task_id);
        if (out.what.reply_to)
            out.earlier = load_visible_task(tx, site::rights_of(who), *out.what.reply_to);
        return out;
    });
    const auto& task = view.what;
    const site::page_translator tr(ctx.pages, who);
    const bool is_mine = task.state == task_state::leased && task.worker_id == worker_of(who).worker_id;
    const bool can_change = site::rights_of(who).can_edit(task.course_id);
    nlohmann::json data{{"title", task.title}, {"number", std::to_string(task.number)},
        {"path", path_of_task(task.task_id)}, {"email", view.buyer_email}, {"due", ""},
        {"standing", task_status_text(tr, task, is_mine)}, {"sent", submission_json(tr, task)},
        {"is_open", !has_ended(task.state)}, {"is_done", task.state == task_state::done},
        {"is_failed", task.state == task_state::failed}, {"has_file", !task.file.empty()},
        {"typed", std::move(entered)}, {"token", std::to_string(task.token)},
        {"is_mine", is_mine && can_change}, {"can_take", task.state == task_state::waiting && can_change},
        {"can_send_back", task.state == task_state::failed && can_change},
        {"can_cancel", next_state(task.state, task_trigger::cancelled).has_value() && can_change},
        {"has_answer", has_ended(task.state) && !task.result.empty()},
        {"feedback", site::markdown_to_html(task.result, 3)}, {"has_past", !view.past.empty()},
        {"past", nlohmann::json::array()}};
    view.links.add_to(data, task.user_id);
    if (task.state == task_state::done && can_change)
        data["correction"] = {{"text", task.result}};
    data["course_title"] = view.course_title;
    data["external_id"] = view.external_id;
    if (task.due_at && !has_ended(task.state))
        data["due"] = task.is_late(tr.now())
                          ? tr.text(say("was due {when}"), {{"when", tr.format_time(*task.due_at)}})
                          : tr.text(say("due {when}"), {{"when", tr.format_time(*task.due_at)}});
    if (const auto& e = view.earlier)
        data["earlier"] = {{"number", std::to_string(e->number)}, {"path", path_of_task(e->task_id)},
            {"feedback", site::markdown_to_html(e->result, 3)}};
    for (const auto& l : view.past)
        data["past"].push_back({{"when", tr.format_time(l.ended_at)}, {"worker", l.worker},
            {"outcome", lease_outcome_text(tr, l)}, {"feedback", site::markdown_to_html(l.result, 3)}});
    co_return render_staff_page(ctx, who, "task_review", "", std::move(data), error);
}

async::task<std::optional<task>> claim_task(const context& ctx, const visitor& who, base::uuid task_id)
{
    lease_filter what;
    what.courses = reviewable_courses(who);
    what.task_id = task_id;
    lease_request params;
    params.who = worker_of(who);
    auto given = co_await ctx.work.wait_and_lease_tasks(what, params, std::chrono::seconds(0));
    co_return given.empty() ? std::nullopt : std::optional(std::move(given.front()));
}

// If the lease expired while the visitor was writing, and the task is still waiting, leases it again and
// repeats the report. The visitor then need not start over.
async::task<report_result> report_with_lease_retry(
    const context& ctx, const visitor& who, lease_report report)
{
    auto out = co_await ctx.work.submit_report(report);
    if (out.outcome == report_outcome::lost && out.state == task_state::waiting)
        if (const auto again = co_await claim_task(ctx, who, report.task_id)) {
            report.token = again->token;
            out = co_await ctx.work.submit_report(report);
        }
    co_return out;
}

} // namespace

page_response task_page(const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    return render_task_page(ctx, who, id, "", "");
}

// Always a download, never rendered as a page, whatever the file contains.
page_response download_task_file(const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        load_visible_task(tx, site::rights_of(who), id);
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
page_response handle_claim_task(const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    auto f = site::submitted_form(request);
    const auto token = f.text_or("token", "");
    f.reject_unread_fields();
    std::string error;
    if (token.empty()) {
        const auto taken = co_await claim_task(ctx, who, id);
        if (!taken)
            error = ctx.pages.text(who.language, say("Another reviewer has just claimed this submission."));
    }
    else {
        auto report = make_lease_report(who, request, id);
        report.token = site::validate_number(token, "token", 0, std::numeric_limits<std::int64_t>::max());
        report.kind = report_kind::extended;
        co_await report_with_lease_retry(ctx, who, report);
    }
    if (!error.empty())
        co_return co_await render_task_page(ctx, who, id, "", error);
    co_return http::response::redirect(path_of_task(id));
}

// Reports a result, or corrects that of a task that is done. Idempotent: a resent form repeats the same result.
page_response handle_task_result(const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    auto report = make_lease_report(who, request, id);
    report.token =
        site::validate_number(form.text("token"), "token", 0, std::numeric_limits<std::int64_t>::max());
    const auto word = form.text("word");
    const bool corrects = word == "correct";
    report.kind = word == "done" || corrects ? report_kind::done : report_kind::failed;
    const auto entered = form.text("result");
    form.reject_unread_fields();
    auto work = [&]() -> async::task<void> {
        report.message = validate_multiline_text(
            entered, "result", report.kind == report_kind::done ? max_result_length : max_reason_length, 1);
        if (corrects) {
            const auto by = who.as_actor(request);
            co_await ctx.db.transact([&](db::transaction& tx) {
                site::require_can_edit(who, load_visible_task(tx, site::rights_of(who), id).course_id);
                if (!try_correct_result(tx, by, id, report.message))
                    throw site::not_found("This submission has no feedback.");
            });
            co_return;
        }
        const auto result = co_await report_with_lease_retry(ctx, who, report);
        if (result.outcome == report_outcome::lost || result.outcome == report_outcome::ended)
            throw site::invalid("result",
                input::error_message{
                    std::string(
                        say("This submission is no longer assigned to you. Here is the text you entered:")),
                    {}});
        require_report_accepted(result);
    };
    const auto error = co_await site::catch_form_error_text(ctx.pages, who, work());
    if (!error.empty())
        co_return co_await render_task_page(ctx, who, id, entered, error);
    co_return http::response::redirect(word == "done" ? path_of_tasks() : path_of_task(id));
}

// Idempotent: a resent form changes nothing, and the page shows the task's current state.
page_response handle_requeue_task(const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = who.as_actor(request);
    co_await site::catch_form_error_text(ctx.pages, who,
        ctx.db.transact([&](db::transaction& tx) { requeue_task(tx, by, site::rights_of(who), id); }));
    co_return http::response::redirect(path_of_task(id));
}

page_response handle_cancel_task(const context& ctx, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    auto f = site::submitted_form(request);
    const auto reason = f.text("reason");
    f.reject_unread_fields();
    const auto by = who.as_actor(request);
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, who, ctx.db.transact([&](db::transaction& tx) {
            const auto message = site::validate_line(reason, "reason", max_reason_length, 1);
            cancel_task(tx, by, site::rights_of(who), id, message);
        }));
    if (!error.empty())
        co_return co_await render_task_page(ctx, who, id, "", error);
    co_return http::response::redirect(path_of_task(id));
}

} // namespace coursegate::fulfilment
