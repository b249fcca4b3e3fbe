// The page on which an author invites and removes guests.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"

#include <vector>

namespace coursegate::guest_list {

// `db` and `pages` must outlive the routes.
std::vector<site::inner_route> guest_pages(db::pool& db, const site::pages& pages);

} // namespace coursegate::guest_list
