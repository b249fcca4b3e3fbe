// The buyer's homework page, on the site and in the Mini App, and the page of one submission.
#include "domain/url_paths.hpp"
#include "handlers/context.hpp"
#include "handlers/pages/formatting.hpp"
#include "storage/packages.hpp"
#include "storage/submissions.hpp"
#include "storage/task_lesson_and_reply_links.hpp"

#include "coursegate/site/markdown.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <functional>
#include <utility>

namespace coursegate::fulfilment {
namespace {

using texts::msg;
using async_response = async::task<http::response>;

constexpr int submissions_per_page = 20;

site::request_error package_not_found()
{
    return site::not_found("Package not found.");
}

// ---- One submission ----

std::pair<std::string, std::string> submission_status_message(
    const site::page_translator& tr, const task& task)
{
    switch (task.state) {
    case task_state::waiting:
        return {tr.text(msg("Sent")),
            task.due_at ? tr.text(msg("The review is due by {when}. We will notify you when it is ready."),
                              {{"when", tr.format_event_time(*task.due_at)}})
                        : tr.text(msg("We will notify you when the review is ready."))};
    case task_state::leased:
        return {tr.text(msg("In review")), tr.text(msg("We will notify you when the review is ready."))};
    case task_state::done:
        return {tr.text(msg("Done")), {}};
    case task_state::failed:
        return {tr.text(msg("Review delayed")), tr.text(msg("The course author will look into it."))};
    case task_state::cancelled:
        return {tr.text(msg("Cancelled")),
            tr.text(msg("This submission does not count toward your daily limit."))};
    }
    return {};
}

async_response render_submission(const context& ctx, const visitor& viewer, base::uuid task_id)
{
    const auto task = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return find_own_task(tx, viewer.user_id, task_id); });
    if (!task)
        throw site::not_found("Request not found.");
    const site::page_translator tr(ctx.pages, viewer);
    auto [heading, sentence] = submission_status_message(tr, *task);
    const auto path = path_of_own_task(task->task_id);
    const nlohmann::json data{{"from", path}, {"title", task->title},
        {"number", std::to_string(task->number)}, {"heading", std::move(heading)},
        {"sentence", std::move(sentence)}, {"is_done", task->state == task_state::done},
        {"is_open", !has_ended(task->state)}, {"feedback", site::markdown_to_html(task->result, 3)},
        {"has_answer", has_ended(task->state) && !task->result.empty()}, {"sent", submission_json(tr, *task)},
        {"package_path", path_of_package(task->package_id)},
        {"can_cancel", task->state == task_state::waiting},
        {"reply_path",
            task->state == task_state::done ? path_of_reply(task->package_id, task->task_id) : std::string()},
        {"course_id", task->course_id}, {"lesson_id", task->lesson_id.value_or(0)},
        {"earlier_path", task->reply_to ? path_of_own_task(*task->reply_to) : std::string()},
        {"lesson_path", task->lesson_id ? path_of_lesson(task->course_id, *task->lesson_id) : std::string()},
        {"cancel_path", path_of_packages() + "/" + base::to_string(task->task_id) + "/cancel"}};
    co_return to_response(ctx.pages.render_content("submission", data, reader_of(viewer)));
}

// ---- All packages ----

struct homework_view
{
    std::vector<owned_package> all;
    std::vector<task> sent;
    std::optional<std::size_t> selected_index{}; // index into `all`
    std::vector<course_lesson> lessons{};        // to choose from; empty for a reply
    std::optional<task> earlier{};               // the task whose feedback the buyer replies to
};

// The page's query parameters.
struct homework_query
{
    std::optional<base::uuid> package_id{};
    std::optional<std::int64_t> before{};    // cursor: a task's number
    std::optional<std::int64_t> lesson_id{}; // preselected in the form
    std::optional<base::uuid> reply_to{};

    std::string path() const
    {
        auto out = package_id ? path_of_package(*package_id) : path_of_packages();
        if (before)
            out += (package_id ? "&before=" : "?before=") + std::to_string(*before);
        if (package_id && lesson_id)
            out += "&lesson=" + std::to_string(*lesson_id);
        if (package_id && reply_to)
            out += "&reply_to=" + base::to_string(*reply_to);
        return out;
    }
};

homework_view load_homework_view(db::transaction& tx, const visitor& viewer, const homework_query& page_query)
{
    const auto buyer = buyer_of(viewer);
    homework_view out;
    out.all = list_owned_packages(tx, buyer);
    const auto is_requested = [&](const owned_package& owned) {
        return owned.package.package_id == page_query.package_id;
    };
    if (page_query.package_id && std::ranges::none_of(out.all, is_requested)) { // a package that has ended
        auto ended_package = find_owned_package(tx, buyer, *page_query.package_id);
        if (!ended_package)
            throw package_not_found();
        out.all.push_back(std::move(*ended_package));
    }
    if (page_query.package_id)
        out.selected_index =
            static_cast<std::size_t>(std::ranges::find_if(out.all, is_requested) - out.all.begin());
    else if (out.all.size() == 1)
        out.selected_index = 0;
    if (page_query.package_id && page_query.reply_to)
        out.earlier = load_reviewed_task(tx, viewer.user_id, *page_query.package_id, *page_query.reply_to);
    else if (out.selected_index)
        out.lessons = lessons_of(tx, out.all.at(*out.selected_index).package.course_id);
    out.sent = list_buyer_tasks(
        tx, viewer.user_id, submissions_per_page + 1, page_query.package_id, page_query.before);
    return out;
}

nlohmann::json owned_package_json(const site::page_translator& tr, const owned_package& owned)
{
    nlohmann::json out{{"package_title", owned.package.title},
        {"path", path_of_package(owned.package.package_id)}, {"quota", format_quota(tr, owned.quota)},
        {"until", ""}, {"can_send", owned.quota.left > 0}};
    if (owned.quota.until)
        out["until"] = tr.text(msg("until {day}"), {{"day", tr.format_last_day(*owned.quota.until)}});
    return out;
}

nlohmann::json selected_package_json(
    const site::page_translator& tr, const owned_package& owned, const submission_fields& form_values)
{
    auto out = owned_package_json(tr, owned);
    const auto& package = owned.package;
    out["about_html"] = site::markdown_to_html(package.description, 3);
    auto details = package.features;
    details.insert(details.end(), package.size_limits.begin(), package.size_limits.end());
    out["details"] = details;
    out["has_details"] = !out["details"].empty();
    out["is_over"] = owned.quota.left == 0 && !owned.quota.next_submission_at;
    out["action"] = path_of_packages() + "/" + base::to_string(package.package_id);
    out["nonce"] = base::to_string(base::new_uuid());
    out["accepts_file"] = package.accepts_file;
    out["inputs"] = form_inputs_json(tr, package, form_values);
    return out;
}

// The form's part about the lesson, or about the feedback that the buyer replies to.
nlohmann::json lesson_or_reply_form_json(const homework_view& view, const submission_fields& form_values)
{
    nlohmann::json out{{"has_lessons", !view.lessons.empty()}, {"lessons", nlohmann::json::array()},
        {"wrong_lesson",
            form_values.form_error.field == "lesson_id" ? form_values.form_error.sentence : std::string()}};
    for (const auto& lesson : view.lessons)
        out["lessons"].push_back({{"value", lesson.lesson_id}, {"shown", lesson.title},
            {"is_chosen", lesson.lesson_id == form_values.content.lesson_id}});
    if (view.earlier)
        out["reply"] = {{"task_id", base::to_string(view.earlier->task_id)},
            {"feedback", site::markdown_to_html(view.earlier->result, 3)}};
    return out;
}

std::string submission_status_label(const site::page_translator& tr, const task& task)
{
    switch (task.state) {
    case task_state::waiting:
        return tr.text(msg("awaiting review"));
    case task_state::leased:
        return tr.text(msg("in review"));
    case task_state::done:
        return tr.text(msg("done"));
    case task_state::failed:
        return tr.text(msg("review delayed"));
    case task_state::cancelled:
        return tr.text(msg("cancelled, not counted toward the limit"));
    }
    return {};
}

nlohmann::json submission_row_json(const site::page_translator& tr, const task& task, bool names_package)
{
    const auto sent = submission_summary(task);
    return {{"path", path_of_own_task(task.task_id)}, {"sent", sent.empty() ? task.title : sent},
        {"package_name", names_package && !sent.empty() ? task.title : std::string()},
        {"lesson", task.lesson_title.value_or("")}, {"state", submission_status_label(tr, task)},
        {"is_done", task.state == task_state::done}, {"is_open", !has_ended(task.state)},
        {"when", tr.time_ago(task.ended_at.value_or(task.created_at))},
        {"feedback", has_ended(task.state) ? site::markdown_to_html(task.result, 3) : ""}};
}

async_response render_homework_page(
    const context& ctx, const visitor& viewer, homework_query page_query, submission_fields form_values)
{
    auto view = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return load_homework_view(tx, viewer, page_query); });
    const site::page_translator tr(ctx.pages, viewer);
    const auto* selected = view.selected_index ? &view.all.at(*view.selected_index) : nullptr;
    nlohmann::json data{{"none", view.all.empty()},
        {"is_one_of_many", selected != nullptr && view.all.size() > 1},
        {"heading", selected != nullptr ? selected->package.title : tr.text(msg("Homework"))},
        // A page that shows rejected input does not update itself, so that the input stays until it is sent
        // again.
        {"from", form_values.form_error.empty() ? page_query.path() : std::string()},
        {"error", form_values.form_error.field.empty() ? form_values.form_error.sentence : std::string()}};
    if (form_values.form_error.empty()) {
        form_values.content.lesson_id = page_query.lesson_id;
        if (view.earlier) {
            form_values.content.reply_to = view.earlier->task_id;
            form_values.content.fields = view.earlier->fields;
        }
    }
    data.update(lesson_or_reply_form_json(view, form_values));
    if (selected != nullptr)
        data["chosen"].push_back(selected_package_json(tr, *selected, form_values));
    else
        for (const auto& h : view.all)
            data["packages"].push_back(owned_package_json(tr, h));

    if (site::drop_extra_row(view.sent, submissions_per_page)) {
        page_query.before = view.sent.back().number;
        data["earlier"] = page_query.path();
    }
    data["has_packages"] = !data["packages"].empty();
    data["any_sent"] = !view.sent.empty();
    for (const auto& t : view.sent)
        data["submissions"].push_back(
            submission_row_json(tr, t, !page_query.package_id && view.all.size() > 1));
    co_return to_response(ctx.pages.render_content("homework", data, reader_of(viewer)),
        form_values.form_error.empty() ? 200 : 422);
}

async_response homework_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto task_id = query.text("task");
    homework_query page_query;
    page_query.package_id = query.text("package", site::validate_uuid);
    page_query.before = query.number("before");
    page_query.lesson_id = query.number("lesson");
    page_query.reply_to = query.text("reply_to", site::validate_uuid);
    query.reject_unread_fields();
    if (task_id)
        return render_submission(ctx, viewer, site::validate_uuid(*task_id, "task"));
    return render_homework_page(ctx, viewer, page_query, submission_fields{});
}

// ---- Submitting ----

submission_input read_submission_form(const http::request& request, const package& package)
{
    submission_input out;
    out.package_id = package.package_id;
    const auto read = [&](const std::function<std::string(const std::string&)>& text) {
        out.task_id = site::validate_uuid(text("nonce"), "nonce");
        out.content.address = text("address");
        out.content.comment = text("comment");
        if (const auto lesson = text("lesson"); !lesson.empty())
            out.content.lesson_id = site::validate_stepik_id(lesson, "lesson");
        if (const auto earlier = text("reply_to"); !earlier.empty())
            out.content.reply_to = site::validate_uuid(earlier, "reply_to");
        for (std::size_t i = 0; i < package.fields.size(); ++i)
            out.content.fields[package.fields[i].name] = text(custom_field_input_name(i));
    };
    const auto type = request.headers.get("Content-Type").value_or("");
    if (!site::is_multipart_type(type)) {
        auto text_form = site::submitted_form(request, site::form::signed_in_limits);
        read([&](const std::string& name) { return text_form.text_or(name.c_str(), ""); });
        text_form.reject_unread_fields();
        return out;
    }
    const auto form = site::multipart::parse(type, request.body);
    read([&](const std::string& name) {
        return form.content(name).empty() ? std::string() : form.text(name);
    });
    out.content.file = form.content("file");
    out.content.file_name = form.file_name("file");
    if (!out.content.file.empty() && out.content.file_name.empty())
        out.content.file_name = "file"; // the file's own name is too long
    return out;
}

// web-gateway asks this before it reads an upload, so that only buyers can send large bodies (site/upload_check.hpp).
async_response check_may_upload(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto package_id = site::path_uuid(request, "package");
    auto body = [&](db::transaction& tx) {
        return find_owned_package(tx, buyer_of(viewer), package_id).has_value();
    };
    if (const bool is_bought = co_await ctx.db.snapshot(body); !is_bought)
        throw package_not_found();
    co_return http::response::text(204, "");
}

// The form's nonce is the task's id. A crash before COMMIT leaves nothing; after COMMIT, a resent form finds
// its task.
async_response handle_submit_homework(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto package_id = site::path_uuid(request, "package");
    // The form is parsed on the database's thread: a file of 5 MB would hold up the loop.
    auto params = co_await ctx.db.read_once([&](db::transaction& tx) {
        const auto package = find_package(tx, package_id);
        if (!package)
            throw package_not_found();
        return read_submission_form(request, *package);
    });
    const auto by = viewer.as_actor(request);
    submission_result result;
    auto work = [&]() -> async::task<void> {
        result = co_await ctx.db.transact([&](db::transaction& tx) {
            return create_submission(tx, by, buyer_of(viewer), params, ctx.limits);
        });
    };
    submission_fields form_values;
    form_values.form_error = co_await site::catch_form_error(ctx.pages, viewer, work());
    if (result.created)
        co_return http::response::redirect(path_of_own_task(result.created->task_id));
    if (form_values.form_error.empty())
        form_values.form_error.sentence =
            ctx.pages.text(viewer.language, msg("You have no submissions left today."));
    form_values.content = std::move(params.content);
    form_values.content.file.clear(); // a form can't be refilled with a file
    homework_query same_page;
    same_page.package_id = package_id;
    same_page.reply_to = params.content.reply_to;
    co_return co_await render_homework_page(ctx, viewer, same_page, form_values);
}

// If a worker already has the task, nothing is cancelled, and the task's page shows that. Idempotent.
async_response handle_withdraw_submission(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto task_id = site::path_uuid(request, "task");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await site::catch_form_error_text(ctx.pages, viewer,
        ctx.db.transact([&](db::transaction& tx) { cancel_own_task(tx, by, viewer.user_id, task_id); }));
    co_return http::response::redirect(path_of_own_task(task_id));
}

} // namespace

std::vector<site::inner_route> buyer_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/homework", by(homework_page)},
        {"OPTIONS", "/homework/{package}", by(check_may_upload)},
        {"POST", "/homework/{package}", by(handle_submit_homework)},
        {"POST", "/homework/{task}/cancel", by(handle_withdraw_submission)},
    };
}

} // namespace coursegate::fulfilment
