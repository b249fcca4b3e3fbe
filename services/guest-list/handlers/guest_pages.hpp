// The page on which an author invites guests and lets them go.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"

#include <vector>

namespace coursegate::guest_list {

// Both live as long as the routes.
std::vector<site::inner_route> guest_pages(db::pool& db, const site::pages& pages);

} // namespace coursegate::guest_list
