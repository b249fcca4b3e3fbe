// The route tables of gifts, a file for each.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::rewards::gifts {

std::vector<site::inner_route> giving_pages(const context& d);
std::vector<site::inner_route> rule_pages(const context& d);
std::vector<site::inner_route> api(const context& d);

} // namespace coursegate::rewards::gifts
