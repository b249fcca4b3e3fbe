// Collects what each feature adds to the daemon: user routes, nginx routes and background workers.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/async/component.hpp"
#include "coursegate/http/server.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

#include <memory>
#include <vector>

namespace coursegate::stage {

struct wiring
{
    runtime::slice_daemon& daemon; // for timers and subscriptions
    const context& ctx;
    std::vector<site::inner_route> routes{}; // behind web-gateway, as slice.json lists them
    std::vector<http::route> media_routes{}; // on MEDIA_CALLBACK_PORT; see nginx_callback_server.hpp
    // Starts before both servers, and stops after them.
    std::vector<std::shared_ptr<async::component>> workers{};

    void add(const std::vector<site::inner_route>& new_routes)
    {
        routes.insert(routes.end(), new_routes.begin(), new_routes.end());
    }
};

} // namespace coursegate::stage
