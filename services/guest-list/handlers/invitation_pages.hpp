// The page on which a guest sees their invitations, on the site and in the Mini App.
#pragma once

#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"

#include <vector>

namespace coursegate::guest_list {

// `db` and `pages` must outlive the routes.
std::vector<site::inner_route> invitation_pages(db::pool& db, const site::pages& pages);

} // namespace coursegate::guest_list
