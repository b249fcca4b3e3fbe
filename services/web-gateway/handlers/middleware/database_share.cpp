#include "handlers/middleware/database_share.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "handlers/middleware/poster_signature.hpp"
#include "handlers/middleware/public_routes.hpp"
#include "handlers/middleware/student_services.hpp"

#include "coursegate/base/encoding.hpp"

namespace coursegate::web_gateway {
namespace {

// These lookups run before any concurrency limit applies. They are batched, so a flood of requests occupies only one
// database connection for each kind of lookup.
async::task<std::optional<base::uuid>> find_calling_user(gateway& site, const http::request& request)
{
    std::optional<active_session> session;
    try {
        if (const auto token = session_token_of(request))
            session = co_await site.students.sessions.find(base::sha256(*token));
        const auto play_link = request.path_parameters.find("secret_id");
        if (!session && play_link != request.path_parameters.end())
            session = co_await site.students.sessions_of_play_links.find(base::sha256(play_link->second));
    }
    catch (const base::dependency_down&) { // each route says in its own way that the database is down
    }
    co_return session ? session->user_id : user_of_poster_url(site, request);
}

} // namespace

async::task<http::response> run_in_database_share(
    gateway& site, http::request& request, user_limits::work respond)
{
    const auto user_id = co_await find_calling_user(site, request);
    try {
        if (user_id)
            co_return co_await site.user_limits.run_in_share_of(base::to_string(*user_id), respond);
        co_return co_await site.user_limits.run_for_anonymous({}, caller_network(request), request, respond);
    }
    catch (const async::busy& error) {
        request.log.warning("request refused: too many are waiting", {{"detail", error.what()}});
    }
    auto refusal = http::response::error(
        503, std::string(slug::unavailable), "Too many requests are waiting. Try again in a few seconds.");
    refusal.headers.set("Retry-After", "5");
    refusal.headers.set("Cache-Control", "no-store");
    render_server_error(site.pages, request, refusal);
    co_return refusal;
}

} // namespace coursegate::web_gateway
