// The dependencies of the page and API handlers.
#pragma once

#include "handlers/payment_worker.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"

#include <string>
#include <vector>

namespace coursegate::billing {

using site::visitor;

struct context
{
    db::pool& db;
    const base::keyring& keys;
    const site::pages& pages;
    payment_worker& money;
    std::string site_url; // APP_URL: where people reach the site
};

// The tables of routes, a file for each.
std::vector<site::inner_route> buyer_pages(const context& d);  // shop, checkout, purchases
std::vector<site::inner_route> seller_pages(const context& d); // products, codes, orders, money
std::vector<site::inner_route> billing_api(const context& d);  // openapi.yaml
std::vector<site::inner_route> provider_notices(const context& d);

} // namespace coursegate::billing
