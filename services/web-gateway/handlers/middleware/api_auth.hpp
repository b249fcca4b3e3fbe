// API middleware, shared by all routes: it identifies the caller, formats errors, answers while the database is down,
// and makes writes idempotent.
#pragma once

#include "domain/middleware/api_scope.hpp"
#include "domain/staff_permissions.hpp"
#include "handlers/middleware/gateway_context.hpp"
#include "handlers/middleware/route_handler.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/visitor.hpp"

#include <functional>

namespace coursegate::web_gateway {

// One request of an authenticated caller.
struct api_call
{
    http::request& request;
    actor by;
    staff_member staff;                        // the owner of the key; the admin token may do everything
    std::optional<std::string> api_key_hash{}; // nothing for the admin token and for daemons
    std::optional<base::uuid> user_id{};       // the key's owner, or the person a daemon acts for
    std::string daemon{};                      // set if a daemon acts for itself
    visitor viewer{};                          // the caller, as passed on to daemons behind web-gateway
    bool is_dry_run = false;                   // write_idempotently() reports its changes and rolls back
};

// The caller's key for user_concurrency_limits.hpp; empty if the caller is not a person.
std::string caller_limit_key(const api_call& call);

// What a route requires of a caller that has an API key.
enum class access_level
{
    admin_token,   // no key is accepted
    daemons,       // no key either: only daemons that act for themselves, and the admin token
    course_staff,  // the owner may see the {course_id} of the path, and for a write may change it
    course_repair, // the owner may retry failed work in the {course_id} of the path
    any_staff,     // the handler itself checks the caller's permissions, by call::staff
    any_user,      // the same, and no role is needed
};

struct route_policy
{
    std::string_view scope = api_scope::read;
    access_level access = access_level::admin_token;
    // Has effects outside a single write_idempotently(), so it has no dry run.
    bool has_external_effects = false;
    right team_permission = right::owner; // what a member of a course's team needs
};

// One handler of the gateway. Throws `request_error`, which the middleware turns into a response.
using api_handler = route_handler<gateway&, api_call&>;

// Returns 401 without the admin token, a daemon's token or a key; 403 if the key's scopes or its owner's roles are not
// enough; 429 if the key exceeds its rate limit. For the rest see run_api_call().
guarded_handler with_api_auth(gateway& app, route_policy policy, api_handler handler);
// The same check of the caller, for use before a large body is read.
sender_lookup api_sender_lookup(gateway& app, route_policy policy);

// Runs `work` in one transaction and responds with its result. With an Idempotency-Key the work takes effect once (see
// coursegate/site/idempotency.hpp). `work` may run more than once; if it throws `request_error`, the transaction rolls
// back. With "dry_run": true in the body, any write of the API responds with the audit rows that it would write, and
// rolls back.
async::task<http::response> write_idempotently(
    gateway& app, api_call& call, std::function<stored_response(db::transaction&)> work);
// The same for callers that do not come through with_api_auth(). `by` and `request` must outlive the task.
async::task<http::response> write_idempotently(gateway& app, const http::request& request, const actor& by,
    std::function<stored_response(db::transaction&)> work);

} // namespace coursegate::web_gateway
