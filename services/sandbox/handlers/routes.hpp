// The table of routes of the whole sandbox: start reading here.
#pragma once

#include "coursegate/http/server.hpp"
#include "handlers/boomstream/api.hpp"
#include "handlers/middleware/fault_injector.hpp"
#include "handlers/payments/payment_webhooks.hpp"
#include "handlers/stepik/api.hpp"
#include "handlers/telegram/api.hpp"

#include <string>
#include <vector>

namespace coursegate::sandbox {

// The arguments must outlive the routes.
std::vector<http::route> routes(world& state, fault_injector& injector, stepik_api& stepik,
    boomstream_api& boomstream, telegram_api& telegram, payment_webhooks& webhooks);

// What the sandbox's server needs besides address and port: no access log (the sandbox counts calls itself,
// and a key in a query must not reach a log), long URLs, long waits.
http::server_settings server_settings(const std::string& host, int port);

} // namespace coursegate::sandbox
