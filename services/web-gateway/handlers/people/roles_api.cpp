#include "handlers/people/roles_api.hpp"

#include "handlers/middleware/json_serializers.hpp"
#include "storage/accounts/roles.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::web_gateway {
namespace {

nlohmann::json roles_json(const base::uuid& user_id, const std::vector<role_assignment>& roles)
{
    nlohmann::json out;
    out["user_id"] = base::to_string(user_id);
    out["roles"] = json_of(roles);
    return out;
}

} // namespace

async::task<http::response> list_roles_route(gateway& app, api_call& call)
{
    query_reader(call.request).reject_unread_fields();
    const auto found =
        co_await app.db.transact([&](db::transaction& tx) { return list_role_assignments(tx); });
    nlohmann::json out;
    out["roles"] = found;
    co_return http::response::json(200, out);
}

async::task<http::response> user_roles_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    query_reader(call.request).reject_unread_fields();
    const auto found = co_await app.db.transact([&](db::transaction& tx) {
        require_student(tx, scope_of(call.staff), id);
        return roles_of(tx, id);
    });
    co_return http::response::json(200, roles_json(id, found));
}

async::task<http::response> assign_role_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    body_reader body(call.request);
    const auto name = body.text("role");
    const auto course_id = body.optional_integer("course_id");
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    const auto role = parse_role_assignment(name, course_id);

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        return json_response(200, roles_json(id, assign_role(tx, app.keys, call.by, id, role)));
    });
}

async::task<http::response> remove_role_route(gateway& app, api_call& call)
{
    const auto id = path_uuid(call.request, "id");
    query_reader query(call.request);
    const auto name = query.required_text("role");
    const auto course_id = query.id("course_id");
    query.reject_unread_fields();
    body_reader body(call.request);
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    const auto role = parse_role_assignment(name, course_id);

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        return json_response(200, roles_json(id, remove_role(tx, call.by, id, role)));
    });
}

} // namespace coursegate::web_gateway
