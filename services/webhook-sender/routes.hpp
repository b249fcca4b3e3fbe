// Start here: what people and programs reach through web-gateway, a line for each route of slice.json.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/site/inner_server.hpp"

#include <vector>

namespace coursegate::webhook_sender {

std::vector<site::inner_route> routes(const context& d); // `d` outlives them

} // namespace coursegate::webhook_sender
