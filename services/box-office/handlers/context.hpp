// The dependencies of the page and API handlers.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::box_office {

using site::visitor;

struct context
{
    db::pool& db;
    const base::keyring& keys;
    const site::pages& pages;
    std::string site_url{}; // the site's public URL
};

// All routes that slice.json lists.
std::vector<site::inner_route> routes(const context& d);

} // namespace coursegate::box_office
