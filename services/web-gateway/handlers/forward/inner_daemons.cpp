#include "handlers/forward/inner_daemons.hpp"

#include "coursegate/base/error.hpp"
#include "coursegate/site/body_notice.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

using std::chrono::steady_clock;

http::client_settings near()
{
    http::client_settings out;
    out.connect_timeout = std::chrono::seconds(1);
    out.connections_per_host = 64;
    out.answers_open_circuit = false; // one broken page is no reason to close all others
    out.circuit_after = 3;
    out.circuit_open = std::chrono::seconds(1);
    return out;
}

} // namespace

std::vector<inner_daemon> reachable(const std::vector<slices::slice>& all,
    const std::map<std::string, std::string>& urls, const std::vector<daemon_token>& tokens)
{
    std::vector<inner_daemon> out;
    for (const auto& s : all) {
        const auto url = urls.find(s.service);
        const auto is_its = [&](const daemon_token& t) { return t.daemon == s.service; };
        const auto token = std::find_if(tokens.begin(), tokens.end(), is_its);
        if (url != urls.end() && token != tokens.end())
            out.push_back({s.service, url->second, token->token, s.routes, s.navigation});
    }
    return out;
}

std::vector<slices::navigation_entry> navigation_of(const std::vector<inner_daemon>& all)
{
    std::vector<slices::navigation_entry> out;
    for (const auto& daemon : all)
        out.insert(out.end(), daemon.navigation.begin(), daemon.navigation.end());
    return out;
}

std::vector<site::place> places_of(const std::vector<inner_daemon>& all)
{
    using slices::audience;
    std::vector<site::place> out;
    for (const auto& daemon : all)
        for (const auto& one : daemon.navigation) {
            const auto has_app = [&](const slices::route& r) { return r.path == one.path && r.app; };
            if (one.open_to == audience::students || one.open_to == audience::anybody)
                out.push_back({one.path, one.title, one.open_to == audience::anybody,
                    std::any_of(daemon.routes.begin(), daemon.routes.end(), has_app), one.icon,
                    !one.only_for.empty()});
        }
    return out;
}

std::string pages_in_app(const std::vector<inner_daemon>& all)
{
    std::string out;
    for (const auto& daemon : all)
        for (const auto& r : daemon.routes)
            if (r.app && r.method == "GET")
                out += (out.empty() ? "" : " ") + r.path;
    return out;
}

inner_daemons::inner_daemons(
    async::executor ex, std::vector<inner_daemon> all, std::chrono::milliseconds patience)
    : all_(std::move(all)), patience_(patience), web_(std::move(ex), near())
{}

async::task<http::open_response> inner_daemons::ask(
    const inner_daemon& daemon, http::client_request request, const site::caller& by, std::string body_hash)
{
    site::signed_request what{
        request.method, request.url, request.body, site::signed_headers(request.headers)};
    what.body_hash = body_hash;
    request.headers.set(std::string(site::caller_header), site::sign_caller(daemon.token, what, by));
    site::announce_body(daemon.token, request.url, request);
    request.url = daemon.url + request.url;
    request.upstream = daemon.name;
    request.destination = http::destination::internal;
    request.deadline = patience_;
    const auto began = steady_clock::now();
    auto answer = co_await web_.open(std::move(request));
    if (answer)
        co_return std::move(*answer);
    const auto why = daemon.name + ": " + answer.error().detail;
    if (http::surely_not_sent(answer.error()))
        throw base::dependency_down(why);
    throw no_inner_answer(steady_clock::now() - began < patience_ ? 502 : 504, why);
}

} // namespace coursegate::web_gateway
