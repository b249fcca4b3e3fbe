// Maps commands, buttons, prompts and HTTP requests to their handlers.
#pragma once

#include "handlers/broadcasts/site_routes.hpp"
#include "handlers/channels/site_routes.hpp"
#include "handlers/conversation/update_context.hpp"

namespace coursegate::telegram_bot {

// nullptr: the update is not for this bot. Fills in update_context::argument.
update_handler handler_for(const bot_context& ctx, update_context& update);

// The pages and the API behind web-gateway. Both contexts must outlive the routes.
std::vector<site::inner_route> site_routes(const site_context& ctx, const channel_context& channels);

} // namespace coursegate::telegram_bot
