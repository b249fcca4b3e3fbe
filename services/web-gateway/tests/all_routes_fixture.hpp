// A gateway with the real routes of all daemons, which all lead to one fake daemon: for walks over every route.
#pragma once

#include "classroom_fixture.hpp"
#include "fake_daemon.hpp"

#include "handlers/proxy/reverse_proxy.hpp"
#include "routes.hpp"

#include "coursegate/slices/slices.hpp"

namespace coursegate::web_gateway::tests {

struct all_routes_fixture : classroom
{
    fake_daemon upstream{gateway.executor()};
    upstream_client upstream_connections{
        gateway.executor(), all_daemons()}; // the gateway keeps a pointer to it after every_route()
    second_gateway site{gateway, gateway_stubs{nullptr, {}, nullptr, all_daemons()}};

    std::vector<upstream_daemon> all_daemons() const
    {
        std::vector<upstream_daemon> out;
        for (const auto& slice : slices::all()) {
            out.push_back(upstream.daemon_config());
            out.back().name = slice.service;
            out.back().routes = slice.routes;
            out.back().navigation = slice.navigation;
        }
        return out;
    }

    // Method and pattern.
    std::vector<std::pair<std::string, std::string>> every_route()
    {
        std::vector<std::pair<std::string, std::string>> out;
        for (const auto& r : with_upstream_routes(site.wiring(), upstream_connections, routes(site.wiring())))
            out.emplace_back(r.method, r.pattern);
        return out;
    }
};

} // namespace coursegate::web_gateway::tests
