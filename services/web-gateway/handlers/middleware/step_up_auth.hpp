// Re-authentication: redirects a person to prove their identity again, and back afterwards. The form that
// they had sent is kept, encrypted, in a cookie of their browser.
#pragma once

#include "domain/errors.hpp"
#include "domain/sign_in/step_up_policy.hpp"
#include "handlers/middleware/page_auth.hpp"

#include <string>

namespace coursegate::web_gateway {

// A handler calls this first if it adds, changes or removes a sign-in method. Requires a sign-in within the last ten
// minutes; an API key is never enough. Throws reauth_required, which the middleware handles. A form that holds a
// secret is not kept: pass the URL of its page as `restart_path`.
void require_fresh_sign_in(const visitor& viewer, std::string restart_path = {});

// True while require_fresh_sign_in() would ask for a new sign-in.
bool needs_fresh_sign_in(const visitor& viewer);

// As require_fresh_sign_in(), for actions that require a second-factor code entered within the last ten minutes.
void require_fresh_second_factor(const visitor& viewer);

class reauth_required : public request_error
{
public:
    explicit reauth_required(auth_challenge required, std::string restart_path = {})
        : request_error(error_kind::forbidden, slug::forbidden,
              "This action requires a recent sign-in on the website."),
          challenge(required), restart_path(std::move(restart_path))
    {}

    auth_challenge challenge;
    std::string restart_path;
};

// Redirects to the page for the missing authentication step.
http::response redirect_to_reauth(
    const gateway& app, const http::request& request, const visitor& viewer, const reauth_required& required);

// Every re-authentication ends at this path.
inline constexpr const char* resume_path = "/login/resume";
// `resume_path`, if this browser has a saved request that awaits re-authentication; else empty. For sign-in links that
// name no next page.
std::string pending_resume_path(const http::request& request);

// GET /login/resume: redirects to the page that the person wanted, or shows a button that sends their form. If the
// new sign-in has not happened, leads to the page that says so.
async::task<http::response> resume_after_reauth_page(
    gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
