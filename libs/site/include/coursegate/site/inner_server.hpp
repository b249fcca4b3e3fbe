// The pages and the API of a daemon behind web-gateway: the listener that only the gateway calls, and a table with a
// line for each route of the service's slice.json.
//
//     site::inner_settings inner;
//     runtime::slice_daemon daemon{argc, argv, "guest-list", "Keeps who may bring a guest.",
//         [&](runtime::environment& env) { inner = site::read_inner_settings(env); }};
//     const site::pages pages;
//     site::inner_server server{daemon, inner, pages, {{"GET", "/guests", guests_page}, …}};
//     return daemon.run({}, {server});
//
// The gateway has already checked rights, csrf and rate limits. A `request_error` from a route's `handler` becomes the
// matching page or API response (handler_responses.hpp). A crash loses the requests in progress; the caller gets a 503
// or, if the request may have taken effect, is told that the outcome is unknown.
#pragma once

#include "coursegate/base/secret.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"
#include "coursegate/slices/slices.hpp"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace coursegate::runtime {
class environment;
class slice_daemon;
} // namespace coursegate::runtime

namespace coursegate::site {

// The handler of one route. `viewer` lives as long as the call, so a stream must copy it. A visitor who is not signed
// in has is_authenticated() false, but still has a language. The handler responds with a part
// (to_response(pages::render_content(…))), JSON, a file, a redirect to a local path or a stream. Cookies don't pass
// through the gateway.
using route_handler = std::function<async::task<http::response>(http::request&, const visitor& viewer)>;

struct inner_route
{
    std::string method;
    std::string path; // as in slice.json
    route_handler handler;
    // For a route of `providers`: true if the secret in the request's URL is a valid one. The request has no body.
    // web-gateway asks this before it reads more than 4 KB; without it the route gets 4 KB.
    std::function<async::task<bool>(http::request&)> has_valid_secret{};
};

// For handlers whose first parameter is a context: after `const auto by = with_context(ctx);`, `by(handler)` is a
// route handler that calls handler(ctx, request, viewer). The context must outlive the routes.
template <class Context>
auto with_context(const Context& context)
{
    return
        [&context](auto* handler) -> route_handler { return std::bind_front(handler, std::cref(context)); };
}

struct inner_settings
{
    std::string host;
    int port = 0;
    base::secret token; // the token that web-gateway signs with
};

inner_settings read_inner_settings(runtime::environment& env); // INTERNAL_PORT, GATEWAY_TOKEN

// Compares the table with slice.json. Returns a line for each route that only one of them has; empty if they
// agree.
std::string route_mismatches(const slices::slice& declared, const std::vector<inner_route>& table);

class inner_server final : public async::component
{
public:
    // `site_pages` must outlive the server. Throws std::logic_error if the table and slice.json differ. Expired
    // idempotency keys (idempotency.hpp) are purged periodically.
    inner_server(runtime::slice_daemon& daemon, inner_settings options, const pages& site_pages,
        std::vector<inner_route> table);
    // The same without a runtime::slice_daemon.
    inner_server(async::executor ex, const slices::slice& declared, inner_settings options,
        const pages& site_pages, std::vector<inner_route> table);
    ~inner_server() override;

    std::string_view name() const override { return "inner-server"; }
    async::task<void> start() override; // throws as http::server
    async::task<void> stop() override;
    async::health check() const override;
    int port() const; // after start()

private:
    std::unique_ptr<http::server> server_;
};

} // namespace coursegate::site
