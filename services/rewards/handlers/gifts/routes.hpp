// The route tables of gifts, a file for each.
//
// An API key with the scope `gifts` may send gifts, but only a recent sign-in makes a rule automatic.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::rewards::gifts {

std::vector<site::inner_route> gift_page_routes(const context& ctx);
std::vector<site::inner_route> rule_page_routes(const context& ctx);
std::vector<site::inner_route> api_routes(const context& ctx);

} // namespace coursegate::rewards::gifts
