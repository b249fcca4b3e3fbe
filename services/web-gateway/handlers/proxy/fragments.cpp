#include "handlers/proxy/fragments.hpp"

#include "coursegate/base/encoding.hpp"

#include <algorithm>
#include <stdexcept>

namespace coursegate::web_gateway {
namespace {

constexpr std::chrono::seconds fragment_timeout{10}; // leaves time to send the page without the fragment
constexpr int max_includes_per_page = 8;

// Staff pages are never included, because a fragment passes none of their checks.
const upstream_daemon* daemon_of_include(
    const upstream_client& upstreams, const std::string& target, const visitor& viewer)
{
    const auto is_open = [&](const slices::route& route) {
        return route.method == "GET" && !route.fresh &&
               slices::patterns_overlap(route.path, target.substr(0, target.find('?'))) &&
               (route.open_to == slices::audience::anybody ||
                   (route.open_to == slices::audience::students && viewer.is_authenticated()));
    };
    for (const auto& daemon : upstreams.daemons())
        if (std::ranges::any_of(daemon.routes, is_open))
            return &daemon;
    return nullptr;
}

async::task<std::optional<site::page_part>> fetch_include(gateway& app, http::request& request,
    const visitor& viewer, upstream_client& upstreams, std::string target)
{
    for (auto position = target.find("&amp;"); position != target.npos;
        position = target.find("&amp;", position + 1))
        target.erase(position + 1, 4);
    const auto* daemon = daemon_of_include(upstreams, target, viewer);
    if (daemon == nullptr)
        co_return std::nullopt;
    auto response = co_await fetch_fragment(app, request, viewer, upstreams, *daemon, target);
    const auto status = response.rest.status;
    if (status != 200 && status != 422 && status != 429) // with the last two, a form explains its error
        co_return std::nullopt;
    co_return std::move(response.part);
}

} // namespace

async::task<upstream_response> fetch_fragment(gateway& app, http::request& request, const visitor& viewer,
    upstream_client& upstreams, const upstream_daemon& daemon, std::string target)
{
    site::caller by;
    by.viewer = viewer;
    by.address = request.remote_address;
    by.request_id = request.request_id;
    http::client_request upstream_request;
    upstream_request.method = "GET";
    upstream_request.url = std::move(target);
    auto body_hash = base::sha256(upstream_request.body);
    auto response = co_await upstreams.send(
        daemon, std::move(upstream_request), by, std::move(body_hash), fragment_timeout);
    co_return co_await read_upstream_response(app, std::move(response), by.viewer);
}

async::task<void> expand_includes(gateway& app, http::request& request, const visitor& viewer,
    upstream_client& upstreams, site::page_part& page)
{
    constexpr std::string_view opening = "<!--include ", closing = "<!--/include-->";
    auto& html = page.body;
    std::size_t position = 0;
    try {
        for (int n = 0; n < max_includes_per_page; ++n) {
            position = html.find(opening, position);
            const auto end = html.find(closing, position);
            if (end == html.npos)
                break;
            const auto from = position + opening.size();
            const auto target = html.substr(from, html.find("-->", from) - from);
            const auto part = co_await fetch_include(app, request, viewer, upstreams, target);
            if (part) {
                html.replace(position, end + closing.size() - position, part->body);
                page.scripts.insert(page.scripts.end(), part->scripts.begin(), part->scripts.end());
            }
            position = part ? position + part->body.size() : end;
        }
    }
    catch (const std::runtime_error& failure) {
        // Down, slow or broken: the page waits for no further fragment.
        if (async::is_cancellation(failure))
            throw;
        request.log.warning("rendering a page without an included fragment", {{"detail", failure.what()}});
    }
}

} // namespace coursegate::web_gateway
