// A gateway with the real routes of all daemons, which all lead to one played daemon: for walks over every route.
#pragma once

#include "classroom.hpp"
#include "played_daemon.hpp"

#include "handlers/forward/forward.hpp"
#include "routes.hpp"

#include "coursegate/slices/slices.hpp"

namespace coursegate::web_gateway::tests {

struct whole_site : classroom
{
    played_daemon behind{g.executor()};
    inner_daemons listed{
        g.executor(), all_daemons()}; // the gateway keeps a pointer to it after every_route()
    second_gateway site{g, played{nullptr, {}, nullptr, all_daemons()}};

    std::vector<inner_daemon> all_daemons() const
    {
        std::vector<inner_daemon> out;
        for (const auto& slice : slices::all()) {
            out.push_back(behind.declared());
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
        for (const auto& r : with_inner_routes(site.wiring(), listed, routes(site.wiring())))
            out.emplace_back(r.method, r.pattern);
        return out;
    }
};

} // namespace coursegate::web_gateway::tests
