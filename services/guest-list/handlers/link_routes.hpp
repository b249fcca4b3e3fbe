// The routes of invitation links.
#pragma once

#include "handlers/invite_urls.hpp"

#include "coursegate/db/pool.hpp"
#include "coursegate/site/inner_server.hpp"

#include <vector>

namespace coursegate::guest_list {

// The context and everything that it refers to must outlive the routes.
struct link_context
{
    db::pool& db;
    const site::pages& pages;
    invite_urls urls;
    bool can_send_email = false; // web-gateway can email an invitation
};

// /invite/<token>: the page that the invited person opens, and its button (invite_page.cpp).
std::vector<site::inner_route> invite_page_routes(const link_context& ctx);
// Pages to create a link, copy it and see who joined (link_pages.cpp).
std::vector<site::inner_route> link_pages(const link_context& ctx);
// The same for programs; openapi.yaml describes it (links_api.cpp).
std::vector<site::inner_route> links_api(const link_context& ctx);

} // namespace coursegate::guest_list
