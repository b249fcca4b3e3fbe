// The dependencies of the page and API handlers.
#pragma once

#include "storage/certificates/signing_context.hpp"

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

namespace coursegate::rewards {

using site::visitor;

struct context
{
    db::pool& db;
    const base::keyring& keys;
    const site::pages& pages;
    std::string site_url{};              // the site's public URL
    std::int64_t gift_stars_a_day = 500; // the operator's ceiling for one bot
    // Renders the PDFs of certificates, away from the event loop.
    std::shared_ptr<async::thread_pool> pdf_threads = std::make_shared<async::thread_pool>(
        async::thread_pool_settings{.name = "pdf", .threads = 1, .queue = 64, .low_priority = true});
};

inline signing_context make_signing_context(const context& ctx)
{
    return {ctx.keys, ctx.pages, ctx.site_url};
}

// All routes that slice.json lists.
std::vector<site::inner_route> routes(const context& ctx);

} // namespace coursegate::rewards
