// The pages and the API of shows.
#pragma once

#include "handlers/context.hpp"

#include <vector>

namespace coursegate::box_office {

std::vector<site::inner_route> public_show_routes(const context& ctx); // /events
// /admin/events: the list, and cancelling
std::vector<site::inner_route> staff_show_routes(const context& ctx);
std::vector<site::inner_route> show_form_routes(const context& ctx);
std::vector<site::inner_route> show_api_routes(const context& ctx);

} // namespace coursegate::box_office
