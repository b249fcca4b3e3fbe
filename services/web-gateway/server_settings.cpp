#include "server_settings.hpp"

#include "handlers/middleware/error_pages.hpp"
#include "handlers/middleware/public_routes.hpp"

#include "coursegate/base/url.hpp"

#include <algorithm>

namespace coursegate::web_gateway {

http::server_settings make_server_settings(gateway& app, const config& cfg, const std::string& host)
{
    http::server_settings out;
    out.host = host;
    out.port = cfg.port;
    out.metrics_name = "api";
    out.trusted_proxies = cfg.trusted_proxies;
    out.max_connections = cfg.max_connections;
    // High enough for a whole school behind one NAT, while one address can take at most a third of the connections.
    out.connections_per_address = std::min<std::size_t>(2'000, cfg.max_connections / 3);
    out.query_fields = 100;
    out.plain_cookies =
        base::split_url(app.urls.site).scheme == "http" && base::has_loopback_host(app.urls.site);
    out.render_error = [&app](const http::request& request, http::response& response) {
        render_server_error(app.pages, request, response);
    };
    out.render_not_found = [&app](http::request& request, http::response& response) {
        return personalize_not_found_page(app, request, response);
    };
    return out;
}

} // namespace coursegate::web_gateway
