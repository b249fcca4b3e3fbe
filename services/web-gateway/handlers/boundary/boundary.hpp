// The boundary between HTTP and our use cases, shared by all routes: it identifies the caller, formats
// refusals, answers while the database is down, and makes writes idempotent.
#pragma once

#include "domain/boundary/api_scope.hpp"
#include "domain/staff.hpp"
#include "handlers/boundary/gateway.hpp"
#include "handlers/boundary/route_use.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/principal.hpp"
#include "coursegate/site/visitor.hpp"

#include <functional>

namespace coursegate::web_gateway {

// One request of an authenticated caller.
struct call
{
    http::request& request;
    actor by;
    staff_member staff;                        // the owner of the key; the admin token may do everything
    std::optional<std::string> api_key_hash{}; // nothing for the admin token and for daemons
    std::optional<base::uuid> user_id{};       // the key's owner, or the person a daemon acts for
    std::string daemon{};                      // set if a daemon acts for itself
    visitor who{};                             // the caller, as passed on to daemons behind web-gateway
    bool is_dry = false;                       // write() reports its changes and rolls back
};

// The caller's key for person_limits.hpp; empty if the caller is not a person.
std::string person_of(const call& c);

// What a route requires of a caller that has an API key.
enum class reach
{
    admin_token, // no key is accepted
    daemons,     // no key either: only daemons that act for themselves, and the admin token
    a_course,    // the owner may see the {course_id} of the path, and for a write may change it
    repairs,     // the owner may retry failed work in the {course_id} of the path
    own,         // the use case itself checks the caller's rights, by call::staff
    anybody,     // the same, and no role is needed
};

struct needs
{
    std::string_view scope = api_scope::read;
    reach over = reach::admin_token;
    bool acts_outside = false;       // has effects outside a single write(), so it has no dry run
    right of_members = right::owner; // what a member of a course's team needs
};

// One use case of the gateway. Throws `refused`, which the boundary turns into a response.
using use = route_use<gateway&, call&>;

// Answers 401 without the admin token, a daemon's token or a key; 403 if the key's scopes or its owner's
// roles are not enough; 429 if the key exceeds its rate limit. For the rest see answer_call().
http::handler for_tools(gateway& g, needs n, use u);

// Runs `work` in one transaction and responds with its result. With an Idempotency-Key the work takes effect
// once (see coursegate/site/idempotency.hpp). `work` may run more than once; if it throws `refused`, the
// transaction rolls back. With "dry_run": true in the body, any write of the API responds with the audit rows
// that it would write, and rolls back.
async::task<http::response> write(gateway& g, call& c, std::function<kept_response(db::transaction&)> work);
// The same for callers that do not come through for_tools(). `by` and `request` must outlive the task.
async::task<http::response> write(gateway& g, const http::request& request, const actor& by,
    std::function<kept_response(db::transaction&)> work);

} // namespace coursegate::web_gateway
