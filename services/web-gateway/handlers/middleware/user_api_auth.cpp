#include "handlers/middleware/user_api_auth.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/step_up_policy.hpp"
#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/api_caller.hpp"
#include "handlers/middleware/request_session.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "storage/audit_log.hpp"

namespace coursegate::web_gateway {
namespace {

// Serves a program with a person's key, or a daemon that acts for a person. Throws `request_error`.
async::task<http::response> serve_with_api_key(gateway& app, http::request& request,
    const page_handler& handler, std::optional<rate_limit_status>& quota)
{
    auto key = co_await find_key_caller(app, request);
    if (!key) {
        log_failed_sign_in(
            app, request, "api_key", sign_in_failure::wrong, bearer_token(request).value_or(""));
        throw request_error(error_kind::unauthorized, slug::unauthorized, "Invalid or expired API key.");
    }
    quota = key->quota;
    if (quota && !quota->allowed)
        co_return too_many_requests(*quota);
    if (key->acts_as_itself)
        throw request_error(
            error_kind::forbidden, slug::forbidden, "Service requests must identify a user in X-Actor.");
    const auto name = audit_user_name(key->owner.user.user_id);
    add_caller_to_log(request, key->daemon.empty() ? name : name + " by " + key->daemon);
    if (!key->has_scope(api_scope::me))
        throw request_error(
            error_kind::forbidden, slug::forbidden, "This API key is missing the scope \"me\".");
    auto viewer = viewer_of(std::move(key->owner.user));
    if (key->daemon.empty())
        viewer.api_key_id = key->owner.key_id;
    else
        viewer.via_daemon = std::move(key->daemon);
    const user_limits::work respond = [&] { return handler(app, request, viewer); };
    co_return co_await app.user_limits.run_for_user(base::to_string(viewer.user_id), request, respond);
}

// As above, but a read may also use the session.
async::task<http::response> serve_with_key_or_session(gateway& app, http::request& request,
    const page_handler& handler, std::optional<rate_limit_status>& quota)
{
    if (bearer_token(request))
        co_return co_await serve_with_api_key(app, request, handler, quota);
    if (!is_safe_method(request))
        throw request_error(error_kind::unauthorized, slug::unauthorized,
            "Write requests require an API key with the scope \"me\". A session cookie is not enough.");
    const auto session = co_await authenticate_session(app, session_token_of(request));
    if (!session)
        throw request_error(error_kind::unauthorized, slug::unauthorized,
            "A session cookie or an API key with the scope \"me\" is required.");
    if (challenge_for_page(session->viewer.auth) != auth_challenge::none)
        throw request_error(error_kind::forbidden, slug::forbidden, "Two-factor authentication is required.");
    add_caller_to_log(request, audit_user_name(session->viewer.user_id));
    const user_limits::work respond = [&] { return run_with_session(app, request, handler, *session); };
    co_return co_await app.user_limits.run_for_user(
        base::to_string(session->viewer.user_id), request, respond);
}

async::task<http::response> serve_user_api_request(
    gateway& app, http::request& request, const page_handler& handler)
{
    const api_work work = [&](std::optional<rate_limit_status>& quota) {
        return serve_with_key_or_session(app, request, handler, quota);
    };
    auto out = co_await run_api_call(request, work);
    if (out.status == 401 && is_safe_method(request) && !bearer_token(request))
        out.headers.set("WWW-Authenticate", "Cookie realm=\"coursegate\"");
    co_return out;
}

} // namespace

guarded_handler with_user_api_auth(gateway& app, page_handler handler)
{
    return {[&app, handler](http::request& request) { return serve_user_api_request(app, request, handler); },
        api_sender_lookup(app, {api_scope::me, access_level::any_user})};
}

} // namespace coursegate::web_gateway
