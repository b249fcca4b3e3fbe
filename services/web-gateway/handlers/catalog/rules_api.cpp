#include "handlers/catalog/rules_api.hpp"

#include "domain/catalog/rule_validation.hpp"
#include "handlers/middleware/json_serializers.hpp"
#include "storage/catalog/access_rules.hpp"
#include "storage/catalog/courses.hpp"

#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::web_gateway {

async::task<http::response> put_rule_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    body_reader body(call.request);
    const auto scope_name = body.text("scope");
    const auto scope_id = body.optional_integer("scope_id");
    const auto name = body.text("rule");
    const auto days = body.optional_integer("days");
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    const auto rule = validate_rule(course_id, validate_rule_scope(scope_name), scope_id, name, days);
    require_rule_permission(call.staff.rights, validate_rule_kind(name));

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        put_rule(tx, call.by, require_course(tx, course_id, "course_id"), rule);
        return json_response(200, json_of(rule));
    });
}

// The scope is in the query (?scope=lesson&scope_id=…), because many tools drop the body of a DELETE. A body
// is read, too.
async::task<http::response> remove_rule_route(gateway& app, api_call& call)
{
    const auto course_id = path_id(call.request, "course_id");
    query_reader query(call.request);
    body_reader body(call.request);
    auto scope_name = query.text("scope");
    auto scope_id = query.id("scope_id");
    query.reject_unread_fields();
    if (!scope_name)
        scope_name = body.text("scope");
    if (const auto id = body.optional_integer("scope_id"))
        scope_id = id;
    call.by.reason = body.optional_reason();
    body.reject_unread_fields();
    const auto scope = validate_rule_scope(*scope_name);
    const auto id = validate_scope_id(course_id, scope, scope_id);

    co_return co_await write_idempotently(app, call, [&](db::transaction& tx) {
        remove_rule(tx, call.by, require_course(tx, course_id, "course_id"), scope, id);
        return stored_response{204, ""};
    });
}

} // namespace coursegate::web_gateway
