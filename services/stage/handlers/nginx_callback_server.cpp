#include "handlers/nginx_callback_server.hpp"

namespace coursegate::stage {
namespace {

async::task<http::response> require_token_and_handle(
    const base::secret& token, const http::handler& next_handler, http::request& request)
{
    if (!base::equal_in_constant_time(request.headers.get("X-Media-Token").value_or(""), token.expose()))
        co_return http::response::error(401, "unauthorized", "X-Media-Token does not match MEDIA_TOKEN.");
    co_return co_await next_handler(request);
}

} // namespace

std::unique_ptr<http::server> make_media_server(
    runtime::slice_daemon& daemon, const stage_settings& settings, std::vector<http::route> routes)
{
    for (auto& route : routes)
        route.handler =
            std::bind_front(require_token_and_handle, settings.media_token, std::move(route.handler));
    http::server_settings options;
    options.host = daemon.configuration().admin_host;
    options.port = settings.gate_port;
    options.set_by = "HOST, MEDIA_CALLBACK_PORT";
    options.body_limit = http::unchecked_body;
    options.metrics_name = "gate";
    options.access_log = false;
    options.security_headers = false;
    return std::make_unique<http::server>(daemon.executor(), std::move(options), std::move(routes));
}

} // namespace coursegate::stage
