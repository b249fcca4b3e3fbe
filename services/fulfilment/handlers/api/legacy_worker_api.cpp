// The legacy worker API; its names and shapes can't be changed. Its workers list tasks and report a status. They have
// no concept of a lease, so this code keeps a lease for them, under their API key. Unknown fields and query parameters
// are ignored here. web-gateway rewrites every rejection on these routes (legacy_errors.hpp).
#include "domain/link_validation.hpp"
#include "domain/multiline_text.hpp"
#include "handlers/api/serialization.hpp"
#include "handlers/context.hpp"
#include "storage/legacy_worker_api_queries.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::fulfilment {
namespace {

using legacy_result = async::task<http::response>;
using ordered_json = nlohmann::ordered_json; // a response begins with "success"

constexpr int max_pending = 50;
constexpr std::size_t max_external_id_length = 200; // characters

http::response legacy_response(const ordered_json& body)
{
    return http::response::text(200, body.dump(), "application/json");
}

ordered_json legacy_task_json(db::transaction& tx, const task& task)
{
    const auto buyer = telegram_name_of(tx, task.user_id);
    ordered_json out;
    out["task_id"] = base::to_string(task.task_id);
    out["post_data"] = {{"url", task.address}, {"platform", platform_of(task.address)}};
    out["user_data"] = {{"telegram_id", buyer.telegram_id}, {"username", buyer.username}};
    out["package_data"] = {{"name", task.title}, {"features", task.fields}};
    return out;
}

// Leases in one transaction. If the response is lost, the next call lists the same tasks.
legacy_result lease_pending_tasks_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto requested_limit = site::query_reader(request).number("limit").value_or(10);
    const auto limit = static_cast<int>(std::min<std::int64_t>(requested_limit, max_pending));
    lease_filter filter;
    filter.courses = reviewable_courses(viewer);
    task_filter own_leases;
    own_leases.state = task_state::leased;
    own_leases.worker_id = worker_of(viewer).worker_id;
    const auto response = co_await ctx.db.transact([&](db::transaction& tx) {
        auto listed = list_tasks(tx, site::rights_of(viewer), own_leases, max_pending);
        std::erase_if(listed, [](const task& task) { return task.is_started; });
        std::ranges::reverse(listed);
        listed.resize(std::min<std::size_t>(listed.size(), static_cast<std::size_t>(limit)));
        for (auto& t : lease_tasks(tx, filter,
                 {.assignee = worker_of(viewer),
                     .max_tasks = limit - static_cast<int>(listed.size()),
                     .is_started = false}))
            listed.push_back(std::move(t));
        ordered_json out{{"success", true}, {"tasks_sent", ordered_json::array()}};
        for (const auto& t : listed)
            out["tasks_sent"].push_back(legacy_task_json(tx, t));
        return out;
    });
    co_return legacy_response(response);
}

std::string to_single_line(const ordered_json& value)
{
    auto out = value.is_string() ? value.get<std::string>() : value.dump();
    std::ranges::replace_if(out, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
    return out;
}

// Appends a line "name: value" for each value. Nested names are joined with dots, lists count from 1.
void flatten_json(const std::string& name, const ordered_json& value, std::string& out)
{
    if (!value.is_structured()) {
        if (!value.is_null())
            out += name + ": " + to_single_line(value) + "\n";
        return;
    }
    int position = 0;
    for (const auto& item : value.items()) {
        const auto key = value.is_array() ? std::to_string(++position) : to_single_line(item.key());
        if (out.size() < 4 * max_result_length) // bytes; the rest would be cut off
            flatten_json(name.empty() ? key : name + "." + key, item.value(), out);
    }
}

BOOST_DEFINE_ENUM_CLASS(legacy_status, created, sent, processing, completed, failed, cancelled)

struct legacy_report
{
    legacy_status status = legacy_status::created;
    std::string external_id; // empty: not sent
    std::string message;     // response_data, as the buyer reads it
};

legacy_report parse_legacy_report(const http::request& request)
{
    legacy_report out;
    // Rejects bad JSON and deep nesting.
    out.status = site::body_reader(request).choice<legacy_status>("status");
    auto body = ordered_json::parse(request.body);
    if (const auto& id = body["external_task_id"]; !id.is_null())
        out.external_id = truncate_text(to_single_line(id), max_external_id_length);
    const auto& data = body["response_data"];
    if (!data.is_null() && !data.is_object())
        throw site::invalid("response_data", "response_data must be an object.");
    flatten_json("", data, out.message);
    // The worker can't shorten its result, so a long result is cut and not rejected.
    out.message = validate_multiline_text(
        truncate_text(out.message, max_result_length - 1), "response_data", max_result_length);
    return out;
}

// Nothing for "cancelled". The first three statuses all say that the worker has the task.
std::optional<report_kind> report_kind_of(legacy_status status)
{
    switch (status) {
    case legacy_status::created:
    case legacy_status::sent:
    case legacy_status::processing:
        return report_kind::extended;
    case legacy_status::completed:
        return report_kind::done;
    case legacy_status::failed:
        return report_kind::failed;
    case legacy_status::cancelled:
        break;
    }
    return std::nullopt;
}

// One transaction. If the response is lost, the same status again changes nothing.
legacy_result update_task_status_route(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto sent = parse_legacy_report(request);
    const auto kind = report_kind_of(sent.status);
    const auto rights = site::rights_of(viewer);
    auto report = make_lease_report(viewer, request, id);
    report.message =
        kind == report_kind::done ? sent.message : truncate_text(sent.message, max_reason_length);
    const auto result = co_await ctx.db.transact([&](db::transaction& tx) {
        const auto stored_task = load_visible_task(tx, rights, id);
        report_result out{report_outcome::accepted};
        if (kind) {
            report.kind = *kind;
            report.token = stored_task.worker_id == report.worker_id ? stored_task.token : 0;
            out = apply_worker_report(tx, report);
        }
        else if (stored_task.state != task_state::cancelled)
            cancel_task(
                tx, report.by, rights, id, report.message.empty() ? "cancelled by a worker" : report.message);
        if (out.outcome == report_outcome::accepted && !sent.external_id.empty())
            save_external_id(tx, id, sent.external_id);
        return out;
    });
    require_report_accepted(result); // after COMMIT, which keeps the audit row of a rejected result
    const ordered_json out{
        {"success", true}, {"task_id", base::to_string(id)}, {"status", base::api_name_of(sent.status)}};
    co_return legacy_response(out);
}

legacy_result legacy_statistics_route(const context& ctx, http::request&, const visitor& viewer)
{
    const auto sales = site::rights_of(viewer, site::right::sales);
    const auto numbers = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = site::json_of(legacy_statistics_of(tx, site::rights_of(viewer), sales));
        out["recent_orders"] = nlohmann::json::array();
        for (const auto& order : recent_orders(tx, sales))
            out["recent_orders"].push_back(site::json_of(order));
        return out;
    });
    co_return http::response::json(200, numbers);
}

// Needs no key. Returns 200 if tasks can be taken: web-gateway, this daemon and the database work.
legacy_result health_route(const context& ctx, const char* status)
{
    co_await ctx.db.read_once(probe_database);
    const ordered_json out{{"status", status}};
    co_return legacy_response(out);
}

} // namespace

std::vector<site::inner_route> legacy_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    const auto probe = [&ctx](const char* status) -> site::route_handler {
        return [&ctx, status](http::request&, const visitor&) { return health_route(ctx, status); };
    };
    return {
        {"GET", "/api/tasks/pending", by(lease_pending_tasks_route)},
        {"PUT", "/api/tasks/{id}/status", by(update_task_status_route)},
        {"GET", "/api/stats/admin", by(legacy_statistics_route)},
        {"GET", "/api/bot/status", probe("running")},
        {"GET", "/health", probe("healthy")},
    };
}

} // namespace coursegate::fulfilment
