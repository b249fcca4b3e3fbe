// What a guest sees of their invitations, on the site and in the Mini App.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"

#include <vector>

namespace coursegate::guest_list {

// Both live as long as the routes.
std::vector<site::inner_route> invitation_pages(db::pool& db, const site::pages& pages);

} // namespace coursegate::guest_list
