// Start here: the routes that people and programs reach through web-gateway, one line for each route of
// slice.json.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/site/inner_server.hpp"

#include <vector>

namespace coursegate::webhook_sender {

std::vector<site::inner_route> routes(const context& d); // `d` must outlive the routes

} // namespace coursegate::webhook_sender
