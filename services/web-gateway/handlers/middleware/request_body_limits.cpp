#include "handlers/middleware/request_body_limits.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/public_routes.hpp"
#include "handlers/middleware/request_session.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"

#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// The bandwidth limit does not count refused uploads, so this delay slows down a sender who keeps retrying one.
constexpr std::chrono::milliseconds refused_file_delay{250};

// Our pages show large forms only to people who are signed in, so a large unauthenticated body from a browser means
// that its session has expired.
http::response body_too_large_response(const gateway& app, const http::request& request)
{
    if (accepts_html(request)) {
        const auto page_reader = reader_of(request);
        const auto part = app.pages.message_page(
            app.pages.text(page_reader.language, msg("Your session has expired")),
            app.pages.text(page_reader.language,
                msg("Your changes were not saved. Go back and copy your text, then sign in and submit it again.")),
            "/login", page_reader);
        return app.pages.wrap_in_layout(part, {}, page_reader, 413);
    }
    auto out = http::response::error(413, "body_too_large",
        "Request body too large. The limit is 4 KB without a valid API key, token, or session.");
    out.headers.set("WWW-Authenticate", "Bearer realm=\"coursegate\"");
    return out;
}

http::response server_busy_response(const gateway& app, const http::request& request)
{
    auto out = http::response::error(503, std::string(slug::unavailable),
        "The server is too busy to accept this request body. Nothing was changed. Try again in a few "
        "seconds.");
    out.headers.set("Retry-After", "5");
    render_server_error(app.pages, request, out);
    return out;
}

async::task<http::admission> decide_admission(
    gateway& app, const sender_lookup& find, http::request& request, std::size_t bytes)
{
    http::admission out;
    try {
        std::optional<body_sender> sender;
        if (find)
            sender = co_await find(request);
        if (sender && !sender->refusal) {
            auto& budget = sender->is_staff ? app.user_limits.staff_bodies : app.user_limits.bodies;
            out.held = co_await budget.reserve(sender->name, caller_network(request), bytes);
            co_return out;
        }
        if (sender && bytes > max_form_bytes)
            co_await async::sleep_for(refused_file_delay);
        out.refusal = sender ? std::move(*sender->refusal) : body_too_large_response(app, request);
    }
    catch (const base::dependency_down& e) {
        request.log.warning(
            "could not authenticate the sender of a large request body", {{"detail", e.what()}});
        out.refusal = server_busy_response(app, request);
    }
    catch (const async::busy& e) {
        request.log.warning("no buffer space for a large request body", {{"detail", e.what()}});
        out.refusal = server_busy_response(app, request);
    }
    out.refusal->headers.set("Cache-Control", "no-store");
    co_return out;
}

} // namespace

http::body_check body_check_for_senders(gateway& app, sender_lookup find)
{
    return [&app, find = std::move(find)](http::request& request, std::size_t bytes) {
        return decide_admission(app, find, request, bytes);
    };
}

async::task<body_sender> check_upload(
    gateway& app, http::request& request, const visitor& viewer, const page_handler& handler)
{
    body_sender out{base::to_string(viewer.user_id)};
    if (!handler.upload_check())
        co_return out;
    http::request as_read; // the check takes nothing from the user's quota of writes
    as_read.method = "GET";
    const user_limits::work ask = [&] { return handler.upload_check()(app, request, viewer); };
    auto response = co_await app.user_limits.run_for_user(handler.limit_key(out.name), as_read, ask);
    if (response.status != 204)
        out.refusal = std::move(response);
    co_return out;
}

} // namespace coursegate::web_gateway
