// The API for what buyers do on the site. Buyers' programs call it, and so does the bot on a buyer's behalf.
#include "handlers/api/serialization.hpp"
#include "handlers/context.hpp"
#include "storage/lease_completion.hpp"
#include "storage/submissions.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/validation.hpp"

#include <map>

namespace coursegate::fulfilment {
namespace {

nlohmann::json quota_json(const quota& quota)
{
    return {{"submissions_per_day", quota.units_per_day}, {"left", quota.left},
        {"next_submission_at", json_of(quota.next_submission_at)}, {"until", json_of(quota.until)}};
}

nlohmann::json buyer_task_json(const task& task)
{
    const bool has_answer = has_ended(task.state) && !task.result.empty();
    return {{"task_id", json_of(task.task_id)}, {"number", task.number},
        {"package_id", json_of(task.package_id)}, {"lesson_id", json_of(task.lesson_id)},
        {"reply_to", json_of(task.reply_to)}, {"title", task.title}, {"state", json_of(task.state)},
        {"created_at", json_of(task.created_at)}, {"due_at", json_of(task.due_at)},
        {"ended_at", json_of(task.ended_at)},
        {"answer", has_answer ? nlohmann::json(task.result) : nlohmann::json()}};
}

submission_input parse_submission_body(site::body_reader& body)
{
    submission_input out;
    out.task_id = body.optional_text("task_id", site::validate_uuid).value_or(base::new_uuid());
    out.package_id = site::validate_uuid(body.text("package_id"), "package_id");
    out.content.address = body.optional_text("address").value_or("");
    out.content.comment = body.optional_text("comment").value_or("");
    out.content.lesson_id = body.optional_integer("lesson_id");
    out.content.reply_to = body.optional_text("reply_to", site::validate_uuid);
    return out;
}

std::map<std::string, std::string> parse_custom_fields(site::body_reader fields, const package& package)
{
    std::map<std::string, std::string> out;
    for (const auto& f : package.fields)
        if (auto text = fields.optional_text(f.name.c_str()))
            out.emplace(f.name, std::move(*text));
    fields.reject_unread_fields();
    return out;
}

async::task<http::response> own_packages_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto found = co_await ctx.db.snapshot(
        [&](db::transaction& tx) { return list_owned_packages(tx, buyer_of(viewer)); });
    auto rows = nlohmann::json::array();
    for (const auto& owned : found) {
        auto row = quota_json(owned.quota);
        row["package_id"] = base::to_string(owned.package.package_id);
        row["title"] = owned.package.title;
        rows.push_back(std::move(row));
    }
    co_return http::response::json(200, {{"packages", rows}});
}

async::task<http::response> create_submission_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::body_reader body(request);
    const auto params = parse_submission_body(body);
    const auto fields = body.optional_object("fields");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        auto input = params;
        if (const auto p = find_package(tx, params.package_id); p && fields)
            input.content.fields = parse_custom_fields(*fields, *p);
        const auto result = create_submission(tx, by, buyer_of(viewer), input, ctx.limits);
        auto response = quota_json(result.quota);
        if (!result.created) {
            response["error"] = slug::no_submissions_left;
            response["message"] = "No units are available right now.";
            return site::json_response(409, response);
        }
        response["task"] = buyer_task_json(*result.created);
        return site::json_response(201, response);
    });
}

async::task<http::response> list_submissions_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto before = query.number("cursor");
    const auto limit = query.limit(50, 500);
    query.reject_unread_fields();
    const auto found = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return list_buyer_tasks(tx, viewer.user_id, limit + 1, {}, before); });
    const auto cursor = [](const task& task) { return std::to_string(task.number); };
    co_return http::response::json(200, site::list_response("tasks", found, limit, buyer_task_json, cursor));
}

} // namespace

std::vector<site::inner_route> buyer_api_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/v1/me/packages", by(own_packages_route)},
        {"GET", "/v1/me/submissions", by(list_submissions_route)},
        {"POST", "/v1/me/submissions", by(create_submission_route)},
    };
}

} // namespace coursegate::fulfilment
