// The dependencies of the page and API handlers.
#pragma once

#include "coursegate/async/thread_pool.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"

#include <cstdint>
#include <memory>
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
    // Renders the PDFs of tickets, away from the event loop.
    std::shared_ptr<async::thread_pool> pdf_threads = std::make_shared<async::thread_pool>(
        async::thread_pool_settings{.name = "pdf", .threads = 1, .queue = 64, .low_priority = true});
};

// All routes that slice.json lists.
std::vector<site::inner_route> routes(const context& ctx);

} // namespace coursegate::box_office
