#include "handlers/middleware/request_session.hpp"

#include "domain/sign_in/session.hpp"
#include "handlers/middleware/browser_time_zone.hpp"
#include "handlers/middleware/student_services.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/role.hpp"

namespace coursegate::web_gateway {
namespace {

bool matches_token_source(token_source source, const active_session& session)
{
    return (session.signed_in_by == sign_in_kind::mini_app) == (source == token_source::header);
}

} // namespace

visitor viewer_of(authenticated_user account)
{
    visitor out;
    out.user_id = account.user_id;
    out.email = std::move(account.email);
    out.first_name = std::move(account.first_name);
    out.last_name = std::move(account.last_name);
    out.language = std::move(account.locale);
    out.time_zone = std::move(account.time_zone);
    out.roles = std::move(account.roles);
    out.roles.emplace(role::student);
    out.authors_of = std::move(account.authors_of);
    out.teams = std::move(account.teams);
    return out;
}

request_session to_request_session(const gateway& app, active_session session, const std::string& token)
{
    request_session out;
    out.token = token;
    out.needs_touch = should_touch_session(session.last_seen_at, session.now);
    const auth_state auth{session.signed_in_by, session.created_at, session.second_factor_verified_at,
        session.has_factor, session.now};
    const auto session_id = session.session_id;
    out.viewer = viewer_of(std::move(session));
    out.viewer.session_id = session_id;
    out.viewer.auth = auth;
    // Forms of other sessions, or without a session, can't know this value, and it reveals nothing about the
    // token.
    out.viewer.csrf = base::to_hex(app.keys.hmac("session_csrf", token));
    return out;
}

async::task<std::optional<request_session>> authenticate_session(
    gateway& app, std::optional<std::string> token, token_source source)
{
    if (!token)
        co_return std::nullopt;
    auto found = co_await app.students.sessions.find(base::sha256(*token));
    if (!found || !matches_token_source(source, *found))
        co_return std::nullopt;
    co_return to_request_session(app, std::move(*found), *token);
}

bool is_safe_method(const http::request& request)
{
    return request.method == "GET" || request.method == "HEAD";
}

// After a crash between touch_session and the response, the cookie expires up to an hour before its session. The
// first page after that hour renews both.
async::task<http::response> run_with_session(
    gateway& app, http::request& request, const page_handler& handler, const request_session& session)
{
    const bool renews = session.needs_touch && is_safe_method(request);
    if (renews) {
        const auto zone = browser_time_zone(request);
        co_await app.db.transact([&](db::transaction& tx) {
            touch_session(tx, session.viewer.session_id);
            set_time_zone_if_missing(tx, session.viewer.session_id, zone);
        });
    }
    auto out = co_await handler(app, request, session.viewer);
    if (renews)
        out.headers.add("Set-Cookie", format_set_cookie(session_cookie, session.token, session_ttl));
    co_return out;
}

} // namespace coursegate::web_gateway
