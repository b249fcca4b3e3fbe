#include "handlers/middleware/page_auth.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/browser_time_zone.hpp"
#include "handlers/middleware/error_pages.hpp"
#include "handlers/middleware/request_body_limits.hpp"
#include "handlers/middleware/request_session.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/async/thread_pool.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/handler_responses.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/role.hpp"
#include "coursegate/site/staff_rights.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// GET and HEAD need no csrf field.
bool has_valid_csrf(const http::request& request, const std::string& expected)
{
    if (is_safe_method(request))
        return true;
    const auto type = request.headers.get("Content-Type").value_or("");
    if (!is_form_type(type) && !is_multipart_type(type))
        return false;
    try {
        const auto given = is_multipart_type(type)
                               ? multipart::parse(type, request.body).text("csrf")
                               : form::parse(request.body, form::signed_in_limits).text_or("csrf", "");
        return base::equal_in_constant_time(given, expected);
    }
    catch (const request_error&) {
        return false;
    }
}

http::response redirect_to_login(const http::request& request)
{
    if (!is_safe_method(request))
        return http::response::redirect("/login");
    const bool can_return = safe_redirect_path(request.target) == request.target;
    return http::response::redirect(
        can_return ? "/login?next=" + base::percent_encode(request.target) : "/login", 302);
}

struct page_audience
{
    std::vector<std::string_view> roles{}; // any of them is enough; empty: everybody
    bool skips_second_factor = false;      // the second factor may be missing
    bool allows_anonymous = false;         // need not sign in
    right needs = right::owner;            // members of a team who hold it are admitted, too

    bool admits(const visitor& viewer) const
    {
        return roles.empty() || !rights_of({}, {}, viewer.teams, needs).own_courses.empty() ||
               std::any_of(
                   roles.begin(), roles.end(), [&](std::string_view r) { return viewer.has_role(r); });
    }
    auth_challenge pending_challenge(const visitor& viewer) const
    {
        if (skips_second_factor)
            return auth_challenge::none;
        return roles.empty() ? challenge_for_page(viewer.auth)
                             : challenge_for_admin_area(viewer.auth, viewer.has_role(role::admin));
    }
};

async::task<http::response> authorize_and_render(gateway& app, http::request& request,
    const page_handler& handler, const request_session& session, const page_audience& audience)
{
    if (!audience.admits(session.viewer))
        co_return co_await enrich_error_page(
            app, request, session.viewer, app.pages.error_page(403, reader_of(session.viewer)));
    auto check_csrf = [&] { return has_valid_csrf(request, session.viewer.csrf); };
    const bool is_csrf_valid = co_await app.user_limits.parse_body(request, check_csrf);
    if (!is_csrf_valid)
        co_return app.pages.wrap_in_layout(app.pages.error_content(403, reader_of(session.viewer)),
            error_layout_data(app, request, session.viewer), reader_of(session.viewer), 403);
    if (const auto challenge = audience.pending_challenge(session.viewer); challenge != auth_challenge::none)
        co_return redirect_to_reauth(app, request, session.viewer, reauth_required(challenge));
    http::response out;
    try {
        out = co_await run_with_session(app, request, handler, session);
    }
    catch (const reauth_required& required) {
        out = redirect_to_reauth(app, request, session.viewer, required);
    }
    catch (const request_error& error) {
        out = render_error_page(app, request, session.viewer, error);
    }
    co_return co_await enrich_error_page(app, request, session.viewer, std::move(out));
}

// Throws base::dependency_down.
async::task<std::optional<visitor>> load_signed_in_viewer(gateway& app, const http::request& request)
{
    auto session = co_await authenticate_session(app, session_token_of(request));
    if (!session || challenge_for_page(session->viewer.auth) != auth_challenge::none)
        co_return std::nullopt;
    session->viewer.path = request.path;
    co_return std::move(session->viewer);
}

// The page sets its own Cache-Control, except for signed-in people. If the session can't be looked up, no
// page is shown: the anonymous page would tell a buyer to sign in first.
async::task<http::response> serve_public_page(
    gateway& app, http::request& request, const page_handler& handler)
{
    auto viewer = co_await load_signed_in_viewer(app, request);
    if (viewer) {
        auto check_csrf = [&] { return has_valid_csrf(request, viewer->csrf); };
        const bool is_csrf_valid = co_await app.user_limits.parse_body(request, check_csrf);
        if (!is_csrf_valid)
            viewer.reset();
    }
    if (!viewer) {
        visitor anonymous;
        anonymous.language = reader_of(request).language;
        anonymous.time_zone = browser_time_zone(request);
        const user_limits::work open_page = [&] { return handler(app, request, anonymous); };
        co_return co_await app.user_limits.run_for_anonymous(
            handler.daemon(), caller_network(request), request, open_page);
    }
    add_caller_to_log(request, viewer->name());
    const user_limits::work page = [&] { return handler(app, request, *viewer); };
    auto out = co_await app.user_limits.run_for_user(
        handler.limit_key(base::to_string(viewer->user_id)), request, page);
    out.headers.remove("Cache-Control");
    co_return out;
}

async::task<http::response> serve_page(
    gateway& app, http::request& request, const page_handler& handler, const page_audience& audience)
{
    auto page_reader = reader_of(request);
    std::optional<request_session> session;
    try {
        if (audience.allows_anonymous)
            co_return co_await serve_public_page(app, request, handler);
        session = co_await authenticate_session(app, session_token_of(request));
        if (!session)
            co_return redirect_to_login(request);
        session->viewer.route_needs = audience.needs;
        session->viewer.path = request.path;
        page_reader = reader_of(session->viewer);
        add_caller_to_log(request, audit_user_name(session->viewer.user_id));
        const user_limits::work page = [&] {
            return authorize_and_render(app, request, handler, *session, audience);
        };
        co_return co_await app.user_limits.run_for_user(
            handler.limit_key(base::to_string(session->viewer.user_id)), request, page);
    }
    catch (const request_error& error) {
        const auto view = make_error_view(error, app.pages, page_reader);
        co_return app.pages.wrap_in_layout(view.page, {}, page_reader, view.status);
    }
    catch (const base::dependency_down& e) {
        request.log.warning("page request failed: dependency unavailable", {{"detail", e.what()}});
    }
    catch (const async::busy& e) {
        request.log.warning("page request failed: dependency overloaded", {{"detail", e.what()}});
    }
    auto unavailable_page = app.pages.error_page(503, page_reader);
    unavailable_page.headers.set("Retry-After", "5");
    co_return unavailable_page;
}

async::task<std::optional<body_sender>> find_page_sender(
    gateway& app, http::request& request, const page_handler& handler, const page_audience& audience)
{
    auto session = co_await authenticate_session(app, session_token_of(request));
    if (!session)
        co_return std::nullopt;
    auto& viewer = session->viewer;
    viewer.route_needs = audience.needs;
    viewer.path = request.path;
    body_sender out;
    try {
        if (!audience.admits(viewer))
            out.refusal = app.pages.error_page(403, reader_of(viewer));
        else if (const auto challenge = audience.pending_challenge(viewer); challenge != auth_challenge::none)
            out.refusal = redirect_to_reauth(
                app, request, viewer, reauth_required(challenge, std::string(default_redirect_path)));
        else
            out = co_await check_upload(app, request, viewer, handler);
    }
    catch (const request_error& error) {
        out.refusal = render_error_page(app, request, viewer, error);
    }
    if (out.refusal)
        add_caller_to_log(request, audit_user_name(viewer.user_id));
    out.is_staff = !audience.roles.empty();
    co_return out;
}

guarded_handler make_page_handler(gateway& app, page_audience audience, page_handler handler)
{
    const auto serve = [&app, handler, audience](http::request& request) -> async::task<http::response> {
        auto out = co_await serve_page(app, request, handler, audience);
        if (!audience.allows_anonymous || !out.headers.has("Cache-Control"))
            out.headers.set("Cache-Control", "no-store");
        co_return out;
    };
    return {serve, [&app, handler, audience](
                       http::request& request) { return find_page_sender(app, request, handler, audience); }};
}

} // namespace

guarded_handler with_role_auth(
    gateway& app, std::vector<std::string_view> roles, page_handler handler, right required_right)
{
    return make_page_handler(app, {.roles = std::move(roles), .needs = required_right}, handler);
}

guarded_handler with_session_auth(gateway& app, page_handler handler)
{
    return make_page_handler(app, {}, handler);
}

guarded_handler with_optional_auth(gateway& app, page_handler handler)
{
    return make_page_handler(app, {.allows_anonymous = true}, handler);
}

guarded_handler with_first_factor_auth(gateway& app, page_handler handler)
{
    return make_page_handler(app, {.skips_second_factor = true}, handler);
}

async::task<std::optional<visitor>> find_viewer(gateway& app, http::request& request)
{
    try {
        co_return co_await load_signed_in_viewer(app, request);
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    co_return std::nullopt;
}

std::optional<std::string> session_token_of(const http::request& request)
{
    const auto header = request.headers.get("Cookie");
    const auto token = find_cookie(header.value_or(""), session_cookie);
    return token && is_well_formed_token(*token) ? token : std::nullopt;
}

} // namespace coursegate::web_gateway
