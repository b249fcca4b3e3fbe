#include "handlers/proxy/reverse_proxy.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/admin_menu.hpp"
#include "handlers/middleware/api_auth.hpp"
#include "handlers/middleware/browser_time_zone.hpp"
#include "handlers/middleware/database_share.hpp"
#include "handlers/middleware/error_pages.hpp"
#include "handlers/middleware/legacy_errors.hpp"
#include "handlers/middleware/page_auth.hpp"
#include "handlers/middleware/request_body_limits.hpp"
#include "handlers/middleware/site_urls.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/middleware/tracking_source.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/proxy/fragments.hpp"
#include "handlers/proxy/upstream_client.hpp"
#include "handlers/proxy/upstream_request.hpp"
#include "handlers/proxy/upstream_response.hpp"
#include "handlers/student/front_page.hpp"
#include "handlers/student/mini_app.hpp"
#include "handlers/student/mini_app_auth.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/http/content_security_policy.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/role.hpp"
#include "coursegate/site/upload_check.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <memory>
#include <stdexcept>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t user_body_limit = 16 * 1024;
constexpr std::size_t anonymous_proxy_body_limit = http::unchecked_body;
constexpr std::size_t provider_body_limit = 64 * 1024;

// One route of a daemon.
struct upstream_route
{
    upstream_client& client;
    const upstream_daemon& daemon;
    slices::route route;
};
using upstream_route_ptr = std::shared_ptr<const upstream_route>;

// The same route with the method OPTIONS, by which we ask the daemon whether it accepts a request before we read the
// body.
upstream_route_ptr options_route_of(upstream_route upstream)
{
    upstream.route.method = "OPTIONS";
    return std::make_shared<const upstream_route>(std::move(upstream));
}

async::task<upstream_response> call_upstream(
    gateway& app, http::request& request, const visitor& viewer, const upstream_route& upstream)
{
    auto upstream_request = build_upstream_request(request, upstream.route);
    site::caller by;
    by.viewer = viewer;
    by.address = viewer.via_daemon ? std::string() : request.remote_address;
    by.request_id = request.request_id;
    auto hash = [&] { return base::sha256(upstream_request.body); };
    auto body_hash = co_await app.user_limits.offload_if_large(upstream_request.body.size(), hash);
    auto response =
        co_await upstream.client.send(upstream.daemon, std::move(upstream_request), by, std::move(body_hash));
    co_return co_await read_upstream_response(app, std::move(response), viewer);
}

// Builds the response that tells the caller of a daemon's failure.
using error_renderer = http::response (*)(const gateway& app, int status, const reader& page_reader);

// An anonymous visitor has a language and no name.
reader reader_for_request(const http::request& request, const visitor& viewer)
{
    return viewer.is_authenticated() ? reader_of(viewer) : reader_of(request);
}

async::task<upstream_response> call_upstream_or_error(gateway& app, http::request& request,
    const visitor& viewer, const upstream_route& upstream, error_renderer render_error)
{
    upstream_response out;
    try {
        out = co_await call_upstream(app, request, viewer, upstream);
        if (out.part)
            co_await expand_includes(app, request, viewer, upstream.client, *out.part);
    }
    catch (const upstream_error& failure) {
        request.log.error("no valid response from the upstream service",
            {{"daemon", upstream.daemon.name}, {"route", upstream.route.path}, {"detail", failure.what()}});
        out.rest = render_error(app, failure.status, reader_for_request(request, viewer));
    }
    co_return out;
}

// ---- Pages of the site ----

http::response upstream_error_page(const gateway& app, int status, const reader& page_reader)
{
    return app.pages.error_page(status, page_reader);
}

// A fragment with data-embeds-player may frame the video player. Its script copies the frame from <template id="blank-player">.
bool embeds_player(const site::page_part& part)
{
    return part.body.contains(" data-embeds-player");
}

http::response apply_route_policies(const gateway& app, const slices::route& route, http::response out)
{
    if (route.uses_wasm)
        http::set_csp_directive(out, "script-src", "'self' 'wasm-unsafe-eval'");
    if (route.uses_video)
        app.urls.allow_live_streams(out);
    const auto allowlist = [](bool is_used) { return std::string(is_used ? "(self)" : "()"); };
    if (route.uses_camera || route.uses_microphone)
        out.headers.set("Permissions-Policy", "camera=" + allowlist(route.uses_camera) + ", microphone=" +
                                                  allowlist(route.uses_microphone) + ", geolocation=()");
    return out;
}

async::task<http::response> proxy_page(
    gateway& app, http::request& request, const visitor& viewer, const upstream_route& upstream)
{
    if (upstream.route.fresh)
        require_fresh_sign_in(viewer);
    // The body moves on to the daemon, and the middleware needs it to refill a refused form. Files are not copied.
    auto sent = is_form_type(request.headers.get("Content-Type").value_or("")) ? request.body : std::string();
    auto response = co_await call_upstream_or_error(app, request, viewer, upstream, upstream_error_page);
    request.body = std::move(sent);
    if (!response.part)
        co_return apply_route_policies(app, upstream.route, std::move(response.rest));
    auto layout_data =
        response.part->is_wide ? admin_layout_data(app, viewer, request.path) : nlohmann::json::object();
    if (!response.part->is_wide && response.rest.status >= 400)
        layout_data = error_layout_data(app, request, viewer);
    // Where to return after a change of language.
    layout_data["here"] = with_tracking_source(request.path, request);
    layout_data["follows"] =
        response.part->body.contains(" data-from=\""); // live_updates.js keeps it up to date
    layout_data["copies"] = response.part->body.contains(" data-copy=\"");  // by copy.js
    layout_data["shares"] = response.part->body.contains(" data-share=\""); // by controls.js
    if (embeds_player(*response.part))
        layout_data["blank_player"] = app.urls.player_frame_json("", "");
    auto out = app.pages.wrap_in_layout(
        *response.part, layout_data, reader_for_request(request, viewer), response.rest.status);
    if (embeds_player(*response.part))
        app.urls.allow_player(out);
    if (auto retry_after = response.rest.headers.get("Retry-After"))
        out.headers.set("Retry-After", std::move(*retry_after));
    co_return apply_route_policies(app, upstream.route, std::move(out));
}

// Sets `storefront` if the shop has something for the front page. Returns the rest of the shop's response.
async::task<http::response> fetch_storefront(gateway& app, http::request& request, const upstream_route& shop,
    std::optional<site::page_part>& storefront)
{
    visitor anonymous;
    anonymous.language = reader_of(request).language;
    anonymous.time_zone = browser_time_zone(request);
    auto response = co_await fetch_fragment(
        app, request, anonymous, shop.client, shop.daemon, shop.route.path + "?front=1");
    if (response.rest.status == 200)
        storefront = std::move(response.part);
    co_return std::move(response.rest);
}

async::task<http::response> redirect_to_health(gateway&, http::request&, const visitor&)
{
    co_return http::response::redirect(std::string(health_path));
}

bool is_health_section(const upstream_route& upstream)
{
    return upstream.route.method == "GET" &&
           std::ranges::any_of(upstream.daemon.navigation, [&](const auto& e) {
               return e.place == slices::menu_location::health && e.path == upstream.route.path;
           });
}

// The school's front page shows an anonymous visitor what is on sale. If nothing is, or the shop does not answer,
// `fallback` shows the page without it.
async::task<http::response> home_page_with_storefront(
    gateway& app, http::request& request, upstream_route_ptr shop, http::handler fallback)
{
    std::optional<site::page_part> storefront;
    const auto signed_in = co_await find_viewer(app, request);
    if (!signed_in) {
        const user_limits::work probe = [&] { return fetch_storefront(app, request, *shop, storefront); };
        try {
            co_await app.user_limits.run_for_anonymous(
                shop->daemon.name, caller_network(request), request, probe);
        }
        catch (const std::runtime_error& failure) { // down, slow, busy or broken
            request.log.warning(
                "rendering the home page without the storefront", {{"detail", failure.what()}});
        }
    }
    if (!storefront)
        co_return co_await fallback(request);
    const user_limits::work render = [&] { return storefront_page(app, request, storefront->body); };
    co_return co_await run_in_database_share(app, request, render);
}

// ---- The Mini App: the same fragments, without the site's layout ----

http::response upstream_error_in_app(const gateway& app, int, const reader& page_reader)
{
    return app_error_response(app, 503, page_reader);
}

// The app sets a fragment by innerHTML, where no script runs. So app.js imports what these links name.
std::string mini_app_html(site::page_part part)
{
    for (const auto& path : part.scripts) {
        part.body += "<link rel=\"modulepreload\" href=\"";
        site::append_html(part.body, path);
        part.body += "\">\n";
    }
    return std::move(part.body);
}

async::task<http::response> proxy_mini_app_fragment(
    gateway& app, http::request& request, const visitor& viewer, const upstream_route& upstream)
{
    if (upstream.route.fresh)
        require_fresh_sign_in(viewer);
    auto response = co_await call_upstream_or_error(app, request, viewer, upstream, upstream_error_in_app);
    if (response.part)
        co_return http::response::html(response.rest.status, mini_app_html(std::move(*response.part)));
    // The app's script follows no redirect: it shows the page that Location names.
    if (response.rest.status == 302 || response.rest.status == 303)
        response.rest.status = 204;
    co_return std::move(response.rest);
}

// ---- API calls and webhooks ----

http::response upstream_error_json(const gateway&, int status, const reader&)
{
    return http::response::error(status, std::string(slug::outcome_unknown),
        "The upstream connection was lost, so the result is unknown. Check the result, or retry with the "
        "same Idempotency-Key.");
}

async::task<http::response> proxy_api_call(
    gateway& app, http::request& request, const visitor& viewer, const upstream_route& upstream)
{
    auto response = co_await call_upstream_or_error(app, request, viewer, upstream, upstream_error_json);
    if (response.part)
        co_return upstream_error_json(app, 502, {});
    co_return std::move(response.rest);
}

// Providers are anonymous but have their own permits, so that their webhooks don't wait for pages.
std::string provider_limit_key(const http::request& request)
{
    return "provider " + caller_network(request);
}

async::task<http::response> proxy_webhook_throttled(
    gateway& app, http::request& request, const upstream_route& upstream)
{
    const visitor nobody;
    const user_limits::work respond = [&] { return proxy_api_call(app, request, nobody, upstream); };
    co_return co_await app.user_limits.run_for_anonymous(
        upstream.daemon.name, provider_limit_key(request), request, respond);
}

// The daemon itself authenticates a provider, by the request's signature.
async::task<http::response> proxy_provider_webhook(
    gateway& app, http::request& request, upstream_route_ptr upstream)
{
    try {
        co_return co_await proxy_webhook_throttled(app, request, *upstream);
    }
    catch (const request_error& error) {
        co_return http::response::error(400, error.slug(), error.message(), error.field());
    }
    catch (const async::busy& e) {
        throw base::dependency_down(e.what()); // 503, so that the provider sends again
    }
}

// Only the daemon knows whether the secret in a provider's URL is valid. It answers OPTIONS at that URL with 204 or
// 404 (site::inner_route::has_valid_secret), and changes nothing.
async::task<std::optional<body_sender>> identify_webhook_sender(
    gateway& app, http::request& request, upstream_route_ptr upstream)
{
    const auto response = co_await proxy_provider_webhook(app, request, options_route_of(*upstream));
    if (response.status == 204)
        co_return body_sender{provider_limit_key(request)};
    if (response.status == 400 || response.status == 404)
        co_return std::nullopt;
    throw base::dependency_down(upstream->daemon.name + " could not verify the provider webhook URL");
}

// ---- The route table ----

access_level access_level_of(const slices::route& route)
{
    if (route.scope.empty()) // no key is accepted
        return access_level::daemons;
    for (const auto& s : slices::all())
        for (const auto& scope : s.scopes)
            if (scope.name == route.scope)
                return scope.open_to == slices::audience::students ? access_level::any_user
                                                                   : access_level::any_staff;
    throw std::logic_error(
        route.path + " requires the scope '" + route.scope + "', which no slice.json declares");
}

page_handler make_upstream_page(const upstream_route_ptr& upstream, decltype(&proxy_page) proxy)
{
    const auto forward_to = [proxy](upstream_route_ptr target) {
        return [proxy, target](gateway& app, http::request& request, const visitor& viewer) {
            return proxy(app, request, viewer, *target);
        };
    };
    const page_handler show(forward_to(upstream), upstream->daemon.name);
    return site::needs_upload_check(upstream->route)
               ? show.with_upload_check(forward_to(options_route_of(*upstream)))
               : show;
}

guarded_handler make_proxy_handler(gateway& app, const upstream_route_ptr& upstream)
{
    if (is_health_section(*upstream))
        return with_staff_auth(app, upstream->route.needs, redirect_to_health);
    const auto show = make_upstream_page(upstream, proxy_page);
    switch (upstream->route.open_to) {
    case slices::audience::anybody:
        return with_optional_auth(app, show);
    case slices::audience::students:
        return with_session_auth(app, show);
    case slices::audience::staff:
        return with_staff_auth(app, upstream->route.needs, show);
    case slices::audience::authors:
        return with_role_auth(app, {role::author, role::admin}, show, upstream->route.needs);
    case slices::audience::admins:
        return with_role_auth(app, {role::admin}, show);
    case slices::audience::tools: {
        const api_handler handle(
            [upstream](gateway& handler_app, api_call& call) {
                return proxy_api_call(handler_app, call.request, call.viewer, *upstream);
            },
            upstream->daemon.name, upstream->route.waits);
        return with_api_auth(app,
            {.scope = upstream->route.scope,
                .access = access_level_of(upstream->route),
                .team_permission = upstream->route.needs},
            handle);
    }
    case slices::audience::providers:
        return {[&app, upstream](
                    http::request& request) { return proxy_provider_webhook(app, request, upstream); },
            [&app, upstream](
                http::request& request) { return identify_webhook_sender(app, request, upstream); }};
    }
    throw std::logic_error("unhandled route audience");
}

std::size_t body_limit_of(const slices::route& route)
{
    if (route.open_to == slices::audience::providers)
        return route.body_limit > 0 ? std::min(route.body_limit, provider_body_limit) : provider_body_limit;
    if (route.body_limit > 0)
        return route.body_limit;
    return route.open_to == slices::audience::anybody ? anonymous_proxy_body_limit : user_body_limit;
}

http::route make_route(gateway& app, const slices::route& route, std::string pattern, guarded_handler target)
{
    return {route.method, std::move(pattern), std::move(target.handler), body_limit_of(route), {},
        body_check_for_senders(app, std::move(target.find_sender))};
}

// Adds two routes: the app's shell at the page's URL, and the fragment that the shell shows there.
void add_mini_app_routes(gateway& app, const upstream_route_ptr& upstream, std::vector<http::route>& out)
{
    const auto show = make_upstream_page(upstream, proxy_mini_app_fragment);
    const auto& route = upstream->route;
    const bool is_page = route.method == "GET";
    if (is_page)
        out.push_back({"GET", "/app" + route.path,
            [&app](http::request& request) { return app_shell(app, request); }, anonymous_proxy_body_limit});
    out.push_back(make_route(
        app, route, (is_page ? "/app/parts" : "/app") + route.path, with_mini_app_auth(app, show)));
}

void require_no_route_conflict(
    const std::vector<http::route>& local_routes, const upstream_daemon& daemon, const slices::route& route)
{
    for (const auto& local_route : local_routes)
        if (slices::patterns_overlap(local_route.pattern, route.path))
            throw std::logic_error("services/" + daemon.name + "/slice.json: the path '" + route.path +
                                   "' conflicts with the route '" + local_route.pattern + "' of web-gateway");
}

} // namespace

async::task<std::vector<health_section>> fetch_health_sections(
    gateway& app, http::request& request, const visitor& viewer)
{
    std::vector<health_section> out;
    if (app.upstreams == nullptr)
        co_return out;
    for (const auto& daemon : app.upstreams->daemons())
        for (const auto& entry : daemon.navigation) {
            if (entry.place != slices::menu_location::health || !may_open_menu_entry(viewer, entry))
                continue;
            auto section_viewer = viewer;
            section_viewer.route_needs = entry.needs;
            out.push_back({daemon.name});
            try {
                auto response =
                    co_await fetch_fragment(app, request, section_viewer, *app.upstreams, daemon, entry.path);
                if (response.part && response.rest.status == 200)
                    out.back().html = std::move(response.part->body);
            }
            catch (const std::runtime_error& failure) { // down, slow or broken
                request.log.warning(
                    "could not load a section of the Health page", {{"detail", failure.what()}});
            }
        }
    co_return out;
}

std::vector<http::route> with_upstream_routes(
    gateway& app, upstream_client& upstreams, std::vector<http::route> local_routes)
{
    app.upstreams = &upstreams;
    std::vector<http::route> out;
    for (const auto& daemon : upstreams.daemons())
        for (const auto& route : daemon.routes) {
            require_no_route_conflict(local_routes, daemon, route);
            const auto upstream =
                std::make_shared<const upstream_route>(upstream_route{upstreams, daemon, route});
            out.push_back(make_route(app, route, route.path, make_proxy_handler(app, upstream)));
            if (is_legacy_api_path(route.path))
                use_legacy_errors(out.back());
            if (route.app)
                add_mini_app_routes(app, upstream, out);
            if (route.role == slices::page_role::shop && route.open_to == slices::audience::anybody)
                for (auto& home : local_routes)
                    if (home.method == "GET" && home.pattern == "/")
                        home.handler = [&app, upstream, fallback = home.handler](http::request& request) {
                            return home_page_with_storefront(app, request, upstream, fallback);
                        };
        }
    local_routes.insert(
        local_routes.end(), std::make_move_iterator(out.begin()), std::make_move_iterator(out.end()));
    return local_routes;
}

} // namespace coursegate::web_gateway
