// The pages and the JSON API of messages to students, behind web-gateway.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include "coursegate/site/inner_server.hpp"

#include <nlohmann/json.hpp>

#include <vector>

namespace coursegate::telegram_bot {

// Outlives the routes.
struct site_context
{
    const bot_context& bot_ctx;
    const site::pages& pages;

    // Renders templates/<page>.html as a page of the admin area.
    http::response render(
        std::string_view page, nlohmann::json data, const site::visitor& viewer, int status = 200) const
    {
        data["wide"] = true;
        return site::to_response(pages.render_content(page, data, reader_of(viewer)), status);
    }
};

std::vector<site::inner_route> compose_routes(const site_context& ctx);    // /admin/new-message
std::vector<site::inner_route> history_routes(const site_context& ctx);    // /admin/messages
std::vector<site::inner_route> automation_routes(const site_context& ctx); // /admin/automated-messages
std::vector<site::inner_route> broadcast_api_routes(const site_context& ctx);

} // namespace coursegate::telegram_bot
