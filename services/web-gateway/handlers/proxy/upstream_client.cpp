#include "handlers/proxy/upstream_client.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/site/body_announcement.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

using std::chrono::steady_clock;

http::client_settings upstream_client_settings()
{
    http::client_settings out;
    out.connect_timeout = std::chrono::seconds(1);
    out.connections_per_host = 64;
    out.responses_open_circuit = false; // a page that returns 5xx must not cut off the daemon's other pages
    out.circuit_after = 3;
    out.circuit_open = std::chrono::seconds(1);
    return out;
}

} // namespace

std::vector<upstream_daemon> configured_upstreams(const std::vector<slices::slice>& all,
    const std::map<std::string, std::string>& urls, const std::vector<daemon_token>& tokens)
{
    std::vector<upstream_daemon> out;
    for (const auto& slice : all) {
        const auto url = urls.find(slice.service);
        const auto is_for_daemon = [&](const daemon_token& t) { return t.daemon == slice.service; };
        const auto token = std::find_if(tokens.begin(), tokens.end(), is_for_daemon);
        if (url != urls.end() && token != tokens.end())
            out.push_back({slice.service, url->second, token->token, slice.routes, slice.navigation});
    }
    return out;
}

std::vector<slices::navigation_entry> upstream_navigation(const std::vector<upstream_daemon>& all)
{
    std::vector<slices::navigation_entry> out;
    for (const auto& daemon : all)
        out.insert(out.end(), daemon.navigation.begin(), daemon.navigation.end());
    return out;
}

std::string mini_app_page_patterns(const std::vector<upstream_daemon>& all)
{
    std::string out;
    for (const auto& daemon : all)
        for (const auto& r : daemon.routes)
            if (r.app && r.method == "GET")
                out += (out.empty() ? "" : " ") + r.path;
    return out;
}

upstream_client::upstream_client(
    async::executor ex, std::vector<upstream_daemon> all, std::chrono::milliseconds timeout)
    : daemons_(std::move(all)), timeout_(timeout), web_(std::move(ex), upstream_client_settings())
{}

async::task<http::streaming_response> upstream_client::send(const upstream_daemon& daemon,
    http::client_request request, const site::caller& by, std::string body_hash,
    std::chrono::milliseconds max_timeout)
{
    site::signed_request to_sign{
        request.method, request.url, request.body, site::signed_headers(request.headers)};
    to_sign.body_hash = body_hash;
    request.headers.set(std::string(site::caller_header), site::sign_caller(daemon.token, to_sign, by));
    site::announce_body(daemon.token, request.url, request);
    request.url = daemon.url + request.url;
    request.upstream = daemon.name;
    request.destination = http::destination::internal;
    const auto timeout = std::min(timeout_, max_timeout);
    request.deadline = timeout;
    const auto began = steady_clock::now();
    auto response = co_await web_.open_stream(std::move(request));
    if (response)
        co_return std::move(*response);
    const auto message = daemon.name + ": " + response.error().detail;
    if (http::is_definitely_unsent(response.error()))
        throw base::dependency_down(message);
    throw upstream_error(steady_clock::now() - began < timeout ? 502 : 504, message);
}

} // namespace coursegate::web_gateway
