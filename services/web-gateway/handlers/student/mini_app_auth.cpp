#include "handlers/student/mini_app_auth.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "handlers/middleware/api_caller.hpp"
#include "handlers/middleware/request_body_limits.hpp"
#include "handlers/middleware/request_session.hpp"
#include "handlers/middleware/sign_in_log.hpp"
#include "handlers/middleware/student_services.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/student/mini_app.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/site/pages.hpp"

namespace coursegate::web_gateway {
namespace {

std::optional<std::string> app_bearer_token(const http::request& request)
{
    auto bearer = bearer_token(request);
    // The "Watch" form is posted into the player's iframe, so it cannot send an Authorization header and has the token
    // in its body. That is accepted only from our own origin, which prevents CSRF.
    if (!bearer && request.path.ends_with("/watch") &&
        request.headers.get("Sec-Fetch-Site").value_or("same-origin") == "same-origin")
        bearer = http::query::parse(request.body).get("token");
    return bearer && is_well_formed_token(*bearer) ? bearer : std::nullopt;
}

async::task<http::response> touch_session_and_run(
    gateway& site, http::request& request, const page_handler& handler, const request_session& session)
{
    if (session.needs_touch)
        co_await site.db.transact([&](db::transaction& tx) { touch_session(tx, session.viewer.session_id); });
    co_return co_await handler(site, request, session.viewer);
}

async::task<http::response> handle_app_request(
    gateway& app, http::request& request, const page_handler& handler)
{
    auto page_reader = reader_of(request);
    if (!app.urls.has_mini_app)
        co_return app.pages.error_page(404, page_reader);
    try {
        const auto session =
            co_await authenticate_session(app, app_bearer_token(request), token_source::header);
        if (!session)
            co_return http::response::text(401, "");
        page_reader = reader_of(session->viewer);
        add_caller_to_log(request, audit_user_name(session->viewer.user_id));
        const user_limits::work run_handler = [&] {
            return touch_session_and_run(app, request, handler, *session);
        };
        co_return co_await app.user_limits.run_for_user(
            handler.limit_key(base::to_string(session->viewer.user_id)), request, run_handler);
    }
    catch (const request_error& error) {
        co_return app_error_response(app, error.kind() == error_kind::not_found ? 404 : 403, page_reader);
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
    }
    catch (const async::busy& e) {
        request.log.warning("Mini App request failed: a dependency is overloaded", {{"detail", e.what()}});
    }
    auto retry_later = app_error_response(app, 503, page_reader);
    retry_later.headers.set("Retry-After", "5");
    co_return retry_later;
}

async::task<std::optional<body_sender>> find_app_sender(
    gateway& app, http::request& request, const page_handler& handler)
{
    const auto session = co_await authenticate_session(app, app_bearer_token(request), token_source::header);
    if (!session)
        co_return std::nullopt;
    body_sender out;
    try {
        out = co_await check_upload(app, request, session->viewer, handler);
    }
    catch (const request_error&) {
        out.refusal = app_error_response(app, 403, reader_of(session->viewer));
    }
    co_return out;
}

} // namespace

guarded_handler with_mini_app_auth(gateway& app, page_handler handler)
{
    const auto serve = [&app, handler](http::request& request) -> async::task<http::response> {
        auto out = co_await handle_app_request(app, request, handler);
        out.headers.set("Cache-Control", "no-store");
        co_return out;
    };
    return {
        serve, [&app, handler](http::request& request) { return find_app_sender(app, request, handler); }};
}

async::task<std::optional<visitor>> find_app_viewer_of_link(gateway& app, std::string link_hash)
{
    auto found = co_await app.students.sessions_of_play_links.find(std::move(link_hash));
    if (!found || found->signed_in_by != sign_in_kind::mini_app)
        co_return std::nullopt;
    co_return to_request_session(app, std::move(*found), "").viewer;
}

} // namespace coursegate::web_gateway
