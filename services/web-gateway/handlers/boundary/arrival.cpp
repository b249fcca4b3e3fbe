#include "handlers/boundary/arrival.hpp"

#include "domain/sign_in/session.hpp"
#include "handlers/boundary/browser_settings.hpp"
#include "handlers/boundary/student_state.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/role.hpp"

namespace coursegate::web_gateway {
namespace {

bool fits(brought_by how, const live_session& s)
{
    return (s.signed_in_by == "mini_app") == (how == brought_by::header);
}

} // namespace

visitor visitor_of(known_person p)
{
    visitor out;
    out.user_id = p.user_id;
    out.email = std::move(p.email);
    out.first_name = std::move(p.first_name);
    out.last_name = std::move(p.last_name);
    out.language = std::move(p.locale);
    out.time_zone = std::move(p.time_zone);
    out.roles = std::move(p.roles);
    out.roles.emplace(role::student);
    out.authors_of = std::move(p.authors_of);
    out.teams = std::move(p.teams);
    return out;
}

arrival arrival_of(const gateway& g, live_session s, const std::string& token)
{
    arrival out;
    out.token = token;
    out.is_news = is_worth_noting(s.last_seen_at, s.now);
    const proof shown{s.signed_in_by, s.created_at, s.factor_at, s.has_factor, s.now};
    const auto session_id = s.session_id;
    auto own_pages = std::move(s.own_pages);
    out.who = visitor_of(std::move(s));
    out.who.own_pages = std::move(own_pages);
    out.who.session_id = session_id;
    out.who.shown = shown;
    // Forms of other sessions, or without a session, can't know this value, and it reveals nothing about the
    // token.
    out.who.csrf = base::to_hex(g.keys.hmac("session_csrf", token));
    return out;
}

async::task<std::optional<arrival>> find_arrival(gateway& g, std::optional<std::string> token, brought_by how)
{
    if (!token)
        co_return std::nullopt;
    auto found = co_await g.students.sessions.find(base::sha256(*token));
    if (!found || !fits(how, *found))
        co_return std::nullopt;
    co_return arrival_of(g, std::move(*found), *token);
}

bool only_looks(const http::request& request)
{
    return request.method == "GET" || request.method == "HEAD";
}

// After a crash between note_seen and the response, the cookie expires up to an hour before its session. The
// first page after that hour renews both.
async::task<http::response> page_for(
    gateway& g, http::request& request, const page_use& u, const arrival& came)
{
    const bool renews = came.is_news && only_looks(request);
    if (renews) {
        const auto zone = time_zone_of(request);
        auto body = [&](db::transaction& tx) {
            note_seen(tx, came.who.session_id);
            take_time_zone(tx, came.who.session_id, zone);
        };
        co_await g.db.transact(body);
    }
    auto out = co_await u(g, request, came.who);
    if (renews)
        out.headers.add("Set-Cookie", set_cookie(session_cookie, came.token, session_lasts));
    co_return out;
}

} // namespace coursegate::web_gateway
