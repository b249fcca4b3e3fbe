#include "coursegate/site/inner_server.hpp"

#include "coursegate/async/thread_pool.hpp"
#include "coursegate/base/encoding.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/body_announcement.hpp"
#include "coursegate/site/handler_responses.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/replay_guard.hpp"
#include "coursegate/site/signed_caller.hpp"
#include "coursegate/site/upload_check.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <stdexcept>

namespace coursegate::site {
namespace {

constexpr int purge_batch_size = 1000; // in one transaction

// True if the route's callers expect JSON, also for a request error.
bool is_api_route(const slices::route& route)
{
    return route.open_to == slices::audience::tools || route.open_to == slices::audience::providers ||
           route.path.starts_with("/v1/");
}

// Hashes long bodies away from the loop. Most daemons never get one, so the thread starts with the first.
class body_hashing
{
public:
    static constexpr std::size_t max_inline_hash_bytes = 128 * 1024; // bytes: less than half a millisecond

    async::task<std::string> hash_body(const std::string& body)
    {
        if (!thread_) {
            // The queue never fills, because web-gateway's memory budget admits fewer long bodies at a time.
            const async::thread_pool_settings single_thread{
                .name = "hashing-bodies", .threads = 1, .queue = 4096, .low_priority = true};
            thread_.emplace(single_thread);
        }
        auto work = [&body] { return base::sha256(body); };
        co_return co_await thread_->run(work);
    }

private:
    std::optional<async::thread_pool> thread_;
};

struct served_route
{
    const pages& templates;
    base::secret token;
    route_handler handler;
    bool is_api_route = false;
    std::shared_ptr<replay_guard> replays; // one for all routes
    std::shared_ptr<body_hashing> hashing{};
};

async::task<http::admission> admit_gateway(
    const served_route& served, http::request& request, std::size_t bytes)
{
    http::admission out;
    if (!is_body_announced(served.token, request, bytes))
        out.refusal = http::body_too_large(http::unchecked_body);
    co_return out;
}

// The handler of "OPTIONS <path>" beside a route of `providers`: 204 for a valid secret in the URL, else 404.
route_handler secret_check_handler(const inner_route& route)
{
    return [check_secret = route.has_valid_secret](
               http::request& request, const visitor&) -> async::task<http::response> {
        bool is_known = false;
        if (check_secret)
            is_known = co_await check_secret(request);
        http::response out;
        out.status = is_known ? 204 : 404;
        co_return out;
    };
}

async::task<http::response> serve_route(const served_route& served, http::request& request)
{
    std::string body_hash;
    if (request.body.size() > body_hashing::max_inline_hash_bytes)
        body_hash = co_await served.hashing->hash_body(request.body);
    signed_request signed_parts{
        request.method, request.target, request.body, signed_headers(request.headers)};
    signed_parts.body_hash = body_hash;
    const auto header = request.headers.get(caller_header).value_or("");
    const auto by = read_caller(served.token, signed_parts, header);
    if (!by) {
        request.log.warning("request rejected: caller is not web-gateway, or GATEWAY_TOKEN does not match");
        co_return http::response::error(
            401, std::string(slug::unauthorized), "Only web-gateway can call this endpoint.");
    }
    if (!served.replays->is_first_use(header, by->signed_at)) {
        request.log.warning("signed request rejected: replayed, or older than this process");
        co_return http::response::error(
            401, std::string(slug::unauthorized), "A signed request can be used only once.");
    }
    request.remote_address = by->address;
    request.request_id = by->request_id;
    const response_factory make = [&] { return served.handler(request, by->viewer); };
    if (served.is_api_route)
        co_return co_await respond_with_json(request, make);
    co_return co_await respond_with_page(request, served.templates, by->viewer, make);
}

std::vector<http::route> routes_of(const slices::slice& declared, const inner_settings& options,
    const pages& site_pages, std::vector<inner_route> table)
{
    if (const auto mismatches = route_mismatches(declared, table); !mismatches.empty())
        throw std::logic_error(
            "the routes of " + declared.service + " do not match its slice.json:\n" + mismatches);
    const auto replays = std::make_shared<replay_guard>();
    std::vector<http::route> out;
    const auto hashing = std::make_shared<body_hashing>();
    std::set<std::string> checked_paths;
    for (auto& entry : table) {
        const auto& declared_route = *std::find_if(
            declared.routes.begin(), declared.routes.end(), [&](const slices::route& candidate) {
                return candidate.path == entry.path &&
                       (entry.method == "OPTIONS" ? needs_upload_check(candidate)
                                                  : candidate.method == entry.method);
            });
        const auto shared = std::make_shared<served_route>(served_route{
            site_pages, options.token, std::move(entry.handler), is_api_route(declared_route), replays});
        shared->hashing = hashing;
        http::route handled;
        handled.method = entry.method;
        handled.pattern = entry.path;
        handled.handler = [shared](http::request& request) { return serve_route(*shared, request); };
        handled.body_limit = declared_route.body_limit;
        handled.admit = [shared](http::request& request, std::size_t bytes) {
            return admit_gateway(*shared, request, bytes);
        };
        out.push_back(std::move(handled));
        if (declared_route.open_to == slices::audience::providers && checked_paths.insert(entry.path).second)
        {
            const auto check = std::make_shared<served_route>(*shared);
            check->handler = secret_check_handler(entry);
            out.push_back({"OPTIONS", entry.path,
                [check](http::request& request) { return serve_route(*check, request); },
                http::unchecked_body});
        }
    }
    return out;
}

http::server_settings server_settings_for(const inner_settings& options)
{
    http::server_settings out;
    out.host = options.host;
    out.port = options.port;
    out.set_by = "HOST, INTERNAL_PORT";
    out.metrics_name = "inner";
    out.header_limit = 32 * 1024; // the browser's headers plus the gateway's caller header
    out.security_headers = false; // the gateway adds them
    return out;
}

inner_settings with_host(inner_settings options, const std::string& host)
{
    options.host = host;
    return options;
}

} // namespace

inner_settings read_inner_settings(runtime::environment& env)
{
    inner_settings out;
    out.port = static_cast<int>(env.integer(
        "INTERNAL_PORT", "port for page and API requests forwarded by web-gateway", 0, 65'535, 0));
    out.token = env.secret("GATEWAY_TOKEN", "token that this daemon shares with web-gateway");
    return out;
}

std::string route_mismatches(const slices::slice& declared, const std::vector<inner_route>& table)
{
    std::set<std::string> declared_routes;
    std::set<std::string> served;
    for (const auto& route : declared.routes) {
        declared_routes.insert(route.method + " " + route.path);
        if (needs_upload_check(route))
            declared_routes.insert("OPTIONS " + route.path);
    }
    for (const auto& r : table)
        served.insert(r.method + " " + r.path);
    std::string out;
    for (const auto& endpoint : declared_routes)
        if (!served.contains(endpoint))
            out += endpoint + " is declared but not served\n";
    for (const auto& endpoint : served)
        if (!declared_routes.contains(endpoint))
            out += endpoint + " is served but not declared\n";
    return out;
}

inner_server::inner_server(runtime::slice_daemon& daemon, inner_settings options, const pages& site_pages,
    std::vector<inner_route> table)
    : inner_server(daemon.executor(), slices::find(daemon.configuration().service),
          with_host(std::move(options), daemon.configuration().admin_host), site_pages, std::move(table))
{
    daemon.run_periodically(
        std::chrono::hours(1), "purge-idempotency-keys", [&db = daemon.database()]() -> async::task<void> {
            auto forget = [](db::transaction& tx) { return purge_idempotency_keys(tx, purge_batch_size); };
            int purged = purge_batch_size;
            while (purged == purge_batch_size)
                purged = co_await db.transact(forget);
        });
}

inner_server::inner_server(async::executor ex, const slices::slice& declared, inner_settings options,
    const pages& site_pages, std::vector<inner_route> table)
    : server_(std::make_unique<http::server>(
          ex, server_settings_for(options), routes_of(declared, options, site_pages, std::move(table))))
{}

inner_server::~inner_server() = default;

async::task<void> inner_server::start()
{
    return server_->start();
}

async::task<void> inner_server::stop()
{
    return server_->stop();
}

async::health inner_server::check() const
{
    return server_->check();
}

int inner_server::port() const
{
    return server_->port();
}

} // namespace coursegate::site
