#include "domain/multiline_text.hpp"
#include "handlers/api/serialization.hpp"
#include "handlers/context.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::fulfilment {
namespace {

constexpr std::chrono::hours default_stats_period = std::chrono::hours(24 * 30);

using api_result = async::task<http::response>;

// ---- Workers: the lease itself handles duplicate requests, so no Idempotency-Key is read ----

api_result lease_tasks_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    lease_filter filter;
    filter.courses = reviewable_courses(viewer);
    if (const auto course = body.optional_integer("course_id")) {
        site::require_can_edit(viewer, *course);
        filter.courses = std::vector<std::int64_t>{*course};
    }
    filter.package_id = body.optional_text("package_id", site::validate_uuid);
    filter.category = site::validate_line(body.optional_text("category").value_or(""), "category", 50);
    lease_request params;
    params.assignee =
        worker_of(viewer, site::validate_line(body.optional_text("worker").value_or(""), "worker", 50));
    params.max_tasks = body.optional_integer("max_tasks", 1, 50).value_or(1);
    const std::chrono::seconds wait(
        body.optional_integer("wait", 0, task_queue::max_wait.count()).value_or(0));
    body.reject_unread_fields();
    const auto leased_tasks = co_await ctx.work.wait_and_lease_tasks(filter, params, wait);
    co_return http::response::json(200, {{"tasks", json_of(leased_tasks)}});
}

api_result handle_worker_report(const context& ctx, http::request& request, const visitor& viewer,
    report_kind kind, std::int64_t token, std::string message)
{
    auto report = make_lease_report(viewer, request, site::path_uuid(request, "task_id"));
    report.token = token;
    report.kind = kind;
    report.message = std::move(message);
    const auto result = co_await ctx.work.submit_report(report);
    require_report_accepted(result);
    co_return http::response::json(
        200, {{"task_id", json_of(report.task_id)}, {"state", json_of(result.state)},
                 {"leased_until", json_of(result.leased_until)}});
}

api_result extend_lease_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto token = body.integer("token");
    body.reject_unread_fields();
    return handle_worker_report(ctx, request, viewer, report_kind::extended, token, {});
}

api_result complete_task_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto token = body.integer("token");
    auto result =
        validate_multiline_text(body.optional_text("result").value_or(""), "result", max_result_length);
    body.reject_unread_fields();
    return handle_worker_report(ctx, request, viewer, report_kind::done, token, std::move(result));
}

api_result fail_task_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto token = body.integer("token");
    auto reason = site::validate_line(body.text("reason"), "reason", max_reason_length, 1);
    const bool should_retry = body.optional_flag("retry").value_or(true);
    body.reject_unread_fields();
    return handle_worker_report(ctx, request, viewer,
        should_retry ? report_kind::failed : report_kind::failed_permanently, token, std::move(reason));
}

// ---- Staff API ----

api_result list_tasks_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    task_filter filter;
    filter.state = query.choice<task_state>("state");
    filter.package_id = query.text("package_id", site::validate_uuid);
    filter.course_id = query.id("course_id");
    filter.only_late = query.text("late") == "true";
    filter.before = query.number("cursor");
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return list_tasks(tx, site::rights_of(viewer), filter, limit + 1); });
    co_return http::response::json(200, site::list_response("tasks", found, limit, &task::number));
}

api_result get_task_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "task_id");
    const auto found = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return load_visible_task(tx, site::rights_of(viewer), id); });
    co_return http::response::json(200, json_of(found));
}

api_result download_task_file_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "task_id");
    auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        load_visible_task(tx, site::rights_of(viewer), id);
        return find_task_file(tx, id);
    });
    if (!found)
        throw site::not_found("This task has no attached file.", "task_id");
    auto out = http::response::text(200, std::move(found->content), "application/octet-stream");
    out.headers.set("Content-Disposition", "attachment");
    co_return out;
}

api_result requeue_task_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "task_id");
    site::body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto rights = site::rights_of(viewer);
        requeue_task(tx, by, rights, id);
        return site::json_response(200, json_of(load_visible_task(tx, rights, id)));
    });
}

api_result cancel_task_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "task_id");
    site::body_reader body(request);
    const auto reason = site::validate_line(body.text("reason"), "reason", max_reason_length, 1);
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        const auto rights = site::rights_of(viewer);
        cancel_task(tx, by, rights, id, reason);
        return site::json_response(200, json_of(load_visible_task(tx, rights, id)));
    });
}

api_result task_statistics_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto since = query.text("since", site::validate_time).value_or(base::now() - default_stats_period);
    query.reject_unread_fields();
    const auto found = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto rights = site::rights_of(viewer);
        nlohmann::json out{
            {"since", base::to_iso8601(since)}, {"tasks", json_of(total_task_counts(tx, rights, since))}};
        out["packages"] = nlohmann::json::array();
        for (const auto& package_counts : task_counts_by_package(tx, rights, since)) {
            auto row = json_of(package_counts.counts);
            row["package_id"] = base::to_string(package_counts.package_id);
            row["title"] = package_counts.title;
            out["packages"].push_back(std::move(row));
        }
        out["workers"] = json_of(list_worker_stats(tx, rights, since));
        return out;
    });
    co_return http::response::json(200, found);
}

api_result list_packages_route(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return list_packages(tx, site::rights_of(viewer)); });
    co_return http::response::json(200, {{"packages", json_of(found)}});
}

api_result put_package_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "package_id");
    site::body_reader body(request);
    auto params = parse_package_body(body);
    body.reject_unread_fields();
    params.package_id = id;
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        return site::json_response(200, json_of(save_package(tx, by, viewer, params)));
    });
}

} // namespace

std::vector<site::inner_route> task_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"POST", "/v1/tasks/lease", by(lease_tasks_route)},
        {"POST", "/v1/tasks/{task_id}/extend", by(extend_lease_route)},
        {"POST", "/v1/tasks/{task_id}/complete", by(complete_task_route)},
        {"POST", "/v1/tasks/{task_id}/fail", by(fail_task_route)},

        {"GET", "/v1/tasks", by(list_tasks_route)},
        {"GET", "/v1/tasks/statistics", by(task_statistics_route)},
        {"GET", "/v1/tasks/{task_id}", by(get_task_route)},
        {"GET", "/v1/tasks/{task_id}/file", by(download_task_file_route)},
        {"POST", "/v1/tasks/{task_id}/retry", by(requeue_task_route)},
        {"POST", "/v1/tasks/{task_id}/cancel", by(cancel_task_route)},

        {"GET", "/v1/packages", by(list_packages_route)},
        {"PUT", "/v1/packages/{package_id}", by(put_package_route)},
    };
}

} // namespace coursegate::fulfilment
