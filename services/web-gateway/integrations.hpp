// What web-gateway does for modules, because it needs a secret that they must not have.
#pragma once

#include "handlers/middleware/gateway_context.hpp"
#include "handlers/middleware/route_handler.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/http/server.hpp"

#include <functional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct integrations
{
    struct timer
    {
        db::due_condition condition;
        std::string name;
        std::function<async::task<void>()> tick;
    };
    struct route
    {
        std::string method;
        std::string pattern;
        guarded_handler target;
    };
    std::vector<route> routes; // routes() gives them the body limit of signed-in callers
    std::vector<timer> timers;
};

// Lists the routes and timers for the enabled modules, and starts nothing. `app` must outlive them.
integrations enabled_integrations(gateway& app);

} // namespace coursegate::web_gateway
