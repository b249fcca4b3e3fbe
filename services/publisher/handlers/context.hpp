// The settings of publisher, and the dependencies of its handlers.
#pragma once

#include "clients/drafts/model_settings.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"

#include <string>
#include <vector>

namespace coursegate::publisher {

using site::visitor;

struct publisher_settings
{
    site::inner_settings inner;
    std::string site_url; // the site's public URL
    model_settings models;
};

struct context
{
    db::pool& db;
    const site::pages& pages;
    const publisher_settings& settings;
    const base::keyring& keys;
};

// Collects what each feature registers with the daemon.
struct wiring
{
    runtime::slice_daemon& daemon; // for timers and subscriptions
    const context& ctx;
    std::vector<site::inner_route> routes{}; // behind web-gateway, as slice.json lists them

    void add(const std::vector<site::inner_route>& new_routes)
    {
        routes.insert(routes.end(), new_routes.begin(), new_routes.end());
    }
};

} // namespace coursegate::publisher
