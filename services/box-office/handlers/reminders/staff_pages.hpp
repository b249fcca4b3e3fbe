// What staff read about one show, as pages and as JSON: its numbers, and its people. Nothing here changes anything.
#pragma once

#include "handlers/context.hpp"

#include <vector>

namespace coursegate::box_office {

std::vector<site::inner_route> numbers_routes(const context& d);
std::vector<site::inner_route> holders_routes(const context& d);

} // namespace coursegate::box_office
