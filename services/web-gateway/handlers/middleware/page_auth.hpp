// Page middleware: it identifies the visitor, checks access to the page, and checks the csrf field of forms. The
// counterpart of api_auth.hpp, which is for API clients with a token.
#pragma once

#include "handlers/middleware/gateway_context.hpp"
#include "handlers/middleware/route_handler.hpp"

#include "coursegate/http/server.hpp"
#include "coursegate/site/visitor.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// One page, or one form sent from a page. Throws `request_error` like the API's handlers; the middleware then shows an
// error page.
using page_handler = route_handler<gateway&, http::request&, const visitor&>;

// Redirects anonymous visitors to /login and back afterwards (302 with `next`; a form that they sent is lost: 303
// without `next`). A form without the session's csrf field gets a 403 page. While the database is down, the response
// is a 503 page. Pages are never cached. A request extends the session and the browser's cookie, at most once an hour.
// The visitor lives only as long as the handler runs: a stream must copy it.
guarded_handler with_session_auth(gateway& app, page_handler handler);

// The same for people who have one of `roles`, or hold `required_right` in a team; 403 page for others. A person who
// lacks the required second factor (domain/sign_in/step_up_policy.hpp) is redirected to give it, and back.
guarded_handler with_role_auth(gateway& app, std::vector<std::string_view> roles, page_handler handler,
    right required_right = right::owner);

// Also admits anonymous people, as a visitor without an id. A signed-in person who sends a form without the
// session's csrf field counts as anonymous.
guarded_handler with_optional_auth(gateway& app, page_handler handler);

// Also admits a person who has not given the second factor yet: for the page that asks for it, and for
// sign-out.
guarded_handler with_first_factor_auth(gateway& app, page_handler handler);

// The signed-in visitor of a request, for pages open to anybody. Returns nothing without a session, while the
// database is down, and before a required second factor was given. Unlike with_session_auth, it does not extend the
// session.
async::task<std::optional<visitor>> find_viewer(gateway& app, http::request& request);

// The request's session token, if it is well-formed. The token opens a session, so use it only to compute its
// hash.
std::optional<std::string> session_token_of(const http::request& request);

} // namespace coursegate::web_gateway
