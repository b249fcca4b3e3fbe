// The dependencies of the page and API handlers.
#pragma once

#include "handlers/task_queue.hpp"
#include "storage/stored_bytes.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"

#include <string>
#include <vector>

namespace coursegate::fulfilment {

using site::visitor;

struct context
{
    db::pool& db;
    const base::keyring& keys;
    const site::pages& pages;
    task_queue& work;
    std::string site_url{}; // the site's public URL
    storage_limits limits{};
};

// The tables of routes, a file for each.
std::vector<site::inner_route> buyer_pages(const context& d);
std::vector<site::inner_route> staff_pages(const context& d);
std::vector<site::inner_route> task_api(const context& d);  // openapi.yaml: workers, tasks, packages
std::vector<site::inner_route> buyer_api(const context& d); // openapi.yaml: for buyers' programs
std::vector<site::inner_route> older_api(const context& d); // for workers of an older system

// All routes that slice.json lists.
std::vector<site::inner_route> routes(const context& d);

} // namespace coursegate::fulfilment
