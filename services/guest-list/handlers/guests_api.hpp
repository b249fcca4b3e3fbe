// The guests JSON API, described in openapi.yaml.
#pragma once

#include "handlers/invite_urls.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"

#include <vector>

namespace coursegate::guest_list {

// `db` and `urls` must outlive the routes.
std::vector<site::inner_route> guests_api(db::pool& db, const invite_urls& urls);

} // namespace coursegate::guest_list
