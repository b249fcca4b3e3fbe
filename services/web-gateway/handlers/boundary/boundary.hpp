// The edge between HTTP and our uses, once for all routes: who is asking, what a refusal looks like, what is
// said while the database is away, and how a write is made exactly once.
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

// One request of somebody we know.
struct call
{
    http::request& request;
    actor by;
    staff_member staff;                        // the owner of the key; the admin token may do everything
    std::optional<std::string> api_key_hash{}; // nothing: it came with the admin token, or by a daemon
    std::optional<base::uuid> user_id{};       // the owner of the key, or whom a daemon speaks for
    std::string daemon{};                      // one that speaks for itself
    visitor who{};                             // all of this, as daemons behind web-gateway are told it
    bool is_dry = false;                       // write() tells what it would change, and undoes it
};

// For person_limits.hpp; empty: nobody's.
std::string person_of(const call& c);

// What a route wants of whoever calls it by a key.
enum class reach
{
    admin_token, // no key will do
    daemons,     // neither: it is for our daemons, by themselves, and for the admin token
    a_course,    // the {course_id} of its path: seen by the owner; changed by the owner where it is a write
    repairs,     // the {course_id} of its path: the owner may have done again there what failed
    own,         // the use shows and changes what is the caller's: it looks at call::staff
    anybody,     // the same, and no role is needed
};

struct needs
{
    std::string_view scope = api_scope::read;
    reach over = reach::admin_token;
    bool acts_outside = false; // not by one write() alone: it can't be tried without being done
};

// One use of the gateway. Throws `refused`; the boundary answers it.
using use = route_use<gateway&, call&>;

// 401 without the admin token, a daemon's or a key, 403 for a key whose scopes or whose owner's roles don't
// reach, 429 for one that calls too often; the rest as answer_call() has it.
http::handler for_tools(gateway& g, needs n, use u);

// Runs `work` in one transaction and answers what it returns. With an Idempotency-Key it is done once
// (see coursegate/site/idempotency.hpp). `work` may run more than once and leaves nothing behind when it throws
// `refused`. With "dry_run": true in its body any write of the API answers what the audit log would have of it, and leaves nothing.
async::task<http::response> write(gateway& g, call& c, std::function<kept_response(db::transaction&)> work);
// The same for who is no caller of for_tools(); `by` and `request` live as long as the task.
async::task<http::response> write(gateway& g, const http::request& request, const actor& by,
    std::function<kept_response(db::transaction&)> work);

} // namespace coursegate::web_gateway
