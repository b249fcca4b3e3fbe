#include "handlers/middleware/api_auth.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/api_caller.hpp"
#include "handlers/middleware/request_session.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// The W3C trace context, or empty. A malformed header is dropped, as the standard requires.
std::string traceparent_of(const http::request& request)
{
    const auto header = request.headers.get("traceparent");
    if (!header || header->size() != 55 || (*header)[2] != '-' || (*header)[35] != '-' ||
        (*header)[52] != '-')
        return {};
    const auto is_allowed_char = [](char c) {
        return c == '-' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
    };
    return std::all_of(header->begin(), header->end(), is_allowed_char) ? *header : std::string();
}

staff_member staff_member_of(const std::optional<key_caller>& key, right required_right)
{
    if (!key)
        return {all_rights(), "admin-token"};
    if (key->acts_as_itself)
        return {staff_rights{}, key->daemon};
    const auto& owner = key->owner.user;
    staff_member out{owner.permissions(required_right), audit_user_name(owner.user_id), owner.user_id};
    out.is_key = true;
    out.is_only_member = !owner.permissions(right::owner).is_staff();
    return out;
}

visitor viewer_of(const std::optional<key_caller>& key, const actor& by)
{
    visitor out;
    if (!key) {
        out.program = site::admin_token;
        out.on_behalf_of = by.on_behalf_of;
        return out;
    }
    if (key->acts_as_itself) {
        out.program = key->daemon;
        return out;
    }
    out = viewer_of(key->owner.user);
    out.api_key_id = by.api_key_id;
    out.scopes.insert(key->owner.scopes.begin(), key->owner.scopes.end());
    out.via_daemon = by.via_daemon;
    return out;
}

api_call make_api_call(const std::optional<key_caller>& key, http::request& request, right required_right)
{
    api_call out{request, {}, {}};
    out.staff = staff_member_of(key, required_right);
    out.by.principal = out.staff.name;
    out.by.request_id = request.request_id;
    out.by.traceparent = traceparent_of(request);
    out.by.address = request.remote_address;
    const auto actor = request.headers.get("X-Actor");
    out.user_id = out.staff.user_id;
    if (key && !key->daemon.empty()) {
        out.by.address.clear(); // the address is the daemon's, not the person's
        if (key->acts_as_itself)
            out.daemon = key->daemon;
        else
            out.by.via_daemon = key->daemon;
    }
    else if (key) {
        out.by.api_key_id = key->owner.key_id;
        out.api_key_hash = key->key_hash;
        if (actor)
            throw invalid("X-Actor",
                "An API key acts as its owner. Only the admin token can act on behalf of another user.");
    }
    else if (actor)
        out.by.on_behalf_of = validate_line(*actor, "X-Actor", 100, 1);
    out.viewer = viewer_of(key, out.by);
    out.viewer.route_needs = required_right;
    return out;
}

request_error forbidden(std::string message)
{
    return request_error(error_kind::forbidden, slug::forbidden, std::move(message));
}

std::string missing_permission_message(const visitor& viewer)
{
    if (viewer.teams.empty())
        return "A staff role is required: author, support, ops, or admin.";
    if (viewer.route_needs == right::owner)
        return "Only the course author can do this, not team members.";
    return "This requires the \"" + std::string(slices::to_string(viewer.route_needs)) +
           "\" permission on the course team.";
}

bool is_read_request(const http::request& request)
{
    return request.method == "GET" || request.method == "HEAD";
}

// Throws `request_error`. If the body or the query names a course, the handler must check that course.
void authorize_call(const route_policy& policy, const api_call& call, const std::optional<key_caller>& key)
{
    if (!key)
        return;
    if (policy.access == access_level::admin_token)
        throw forbidden("This endpoint requires the admin token, not an API key.");
    if ((policy.access == access_level::daemons) != key->acts_as_itself)
        throw forbidden(key->acts_as_itself ? "Service requests must identify a user in X-Actor."
                                            : "This endpoint only accepts service requests without X-Actor.");
    if (policy.access == access_level::daemons)
        return;
    if (!key->has_scope(policy.scope))
        throw forbidden("This API key is missing the scope \"" + std::string(policy.scope) + "\".");
    if (policy.access == access_level::any_user)
        return;
    if (!call.staff.rights.is_staff())
        throw forbidden(missing_permission_message(call.viewer));
    if (policy.access == access_level::any_staff)
        return;
    const auto course_id = path_id(call.request, "course_id");
    if (policy.access == access_level::course_repair)
        require_can_repair(call.staff.rights, course_id, "course_id");
    else if (is_read_request(call.request))
        require_can_view(call.staff.rights, course_id, "course_id");
    else
        require_can_edit(call.staff.rights, course_id, "course_id");
}

request_error unauthorized_error(bool has_credentials)
{
    return request_error(error_kind::unauthorized, slug::unauthorized,
        has_credentials ? "Invalid or expired token or API key."
                        : "Authentication required. Send the header Authorization: Bearer <token>.");
}

// Some handlers have their own, more detailed dry run. The others refuse the field "dry_run" before they do anything,
// and then run again here without it.
async::task<http::response> run_with_dry_run_support(
    gateway& app, api_call& call, const route_policy& policy, const api_handler& handler)
{
    try {
        co_return co_await handler(app, call);
    }
    catch (const request_error& error) {
        if (error.slug() != slug::unknown_field || error.field() != "dry_run" || policy.has_external_effects)
            throw;
    }
    auto body = nlohmann::json::parse(call.request.body);
    if (!body["dry_run"].is_boolean())
        throw request_error(error_kind::invalid, slug::wrong_type, "Must be true or false.", "dry_run");
    call.is_dry_run = body["dry_run"].get<bool>();
    body.erase("dry_run");
    call.request.body = body.dump();
    co_return co_await handler(app, call);
}

// Thrown to roll the transaction back.
struct dry_run_rollback
{
    nlohmann::json changes;
};

async::task<http::response> dry_run_write(
    gateway& app, const api_call& call, std::function<stored_response(db::transaction&)> work)
{
    nlohmann::json out{{"dry_run", true}};
    auto body = [&](db::transaction& tx) {
        const auto before = last_audit_id(tx);
        work(tx);
        throw dry_run_rollback{audit_rows_since(tx, before, call.by.request_id)};
    };
    try {
        co_await app.db.transact(body);
    }
    catch (const dry_run_rollback& rollback) {
        out["changes"] = rollback.changes;
    }
    co_return http::response::json(200, out);
}

// Returns the handler's response, or rejects the caller. Sets `quota` in both cases.
async::task<http::response> authenticate_and_run(gateway& app, http::request& request, route_policy policy,
    const api_handler& handler, std::optional<rate_limit_status>& quota)
{
    const auto bearer = bearer_token(request);
    std::optional<key_caller> key;
    if (!bearer || !base::equal_in_constant_time(*bearer, app.admin_token.expose())) {
        if (bearer)
            key = co_await find_key_caller(app, request);
        if (!key) {
            if (bearer)
                log_failed_sign_in(app, request, "api_key", sign_in_failure::wrong, *bearer);
            throw unauthorized_error(request.headers.has("Authorization"));
        }
        quota = key->quota;
        if (quota && !quota->allowed)
            co_return too_many_requests(*quota);
    }
    auto call = make_api_call(key, request, policy.team_permission);
    add_caller_to_log(
        request, call.by.via_daemon ? call.by.principal + " by " + *call.by.via_daemon : call.by.principal);
    authorize_call(policy, call, key);
    const user_limits::work respond = [&] { return run_with_dry_run_support(app, call, policy, handler); };
    if (call.user_id)
        co_return co_await app.user_limits.run_for_user(
            handler.limit_key(caller_limit_key(call)), request, respond, handler.is_long_poll());
    if (handler.is_long_poll()) // the daemon behind the route limits its own long polls
        co_return co_await respond();
    co_return co_await app.user_limits.run_for_program(handler.limit_key(call.by.principal), respond);
}

async::task<std::optional<body_sender>> find_api_sender(
    gateway& app, http::request& request, route_policy policy)
{
    const auto bearer = bearer_token(request);
    if (!bearer)
        co_return std::nullopt;
    body_sender out;
    out.is_staff = policy.access != access_level::any_user;
    if (base::equal_in_constant_time(*bearer, app.admin_token.expose()))
        co_return out;
    const api_work check = [&](std::optional<rate_limit_status>&) -> async::task<http::response> {
        const auto key = co_await identify_key_caller(app, request);
        if (key) {
            const auto call = make_api_call(key, request, policy.team_permission);
            out.name = call.by.principal;
            authorize_call(policy, call, key);
            out.name = call.user_id ? caller_limit_key(call) : call.daemon;
        }
        co_return http::response();
    };
    auto response = co_await run_api_call(request, check);
    if (response.status >= 400) {
        add_caller_to_log(request, out.name);
        out.refusal = std::move(response);
    }
    else if (out.name.empty()) {
        log_failed_sign_in(app, request, "api_key", sign_in_failure::wrong, *bearer);
        co_return std::nullopt;
    }
    co_return out;
}

} // namespace

sender_lookup api_sender_lookup(gateway& app, route_policy policy)
{
    return [&app, policy](http::request& request) { return find_api_sender(app, request, policy); };
}

std::string caller_limit_key(const api_call& call)
{
    return call.user_id ? base::to_string(*call.user_id) : std::string();
}

guarded_handler with_api_auth(gateway& app, route_policy policy, api_handler handler)
{
    const auto serve = [&app, policy, handler](http::request& request) {
        return run_api_call(
            request, [&app, &request, policy, &handler](std::optional<rate_limit_status>& quota) {
                return authenticate_and_run(app, request, policy, handler, quota);
            });
    };
    return {serve, api_sender_lookup(app, policy)};
}

async::task<http::response> write_idempotently(gateway& app, const http::request& request, const actor& by,
    std::function<stored_response(db::transaction&)> work)
{
    auto read = [&] { return idempotent_call_of(request, by); };
    const auto idempotency = co_await app.user_limits.parse_body(request, read);
    const auto done = co_await app.db.transact([&](db::transaction& tx) {
        const std::function<stored_response()> run_work = [&] { return work(tx); };
        return run_idempotent(tx, app.keys, idempotency, run_work);
    });
    co_return to_response(done);
}

async::task<http::response> write_idempotently(
    gateway& app, api_call& call, std::function<stored_response(db::transaction&)> work)
{
    return call.is_dry_run ? dry_run_write(app, call, std::move(work))
                           : write_idempotently(app, call.request, call.by, std::move(work));
}

} // namespace coursegate::web_gateway
