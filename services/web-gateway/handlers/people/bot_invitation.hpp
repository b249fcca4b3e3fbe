// Inviting a student through the Telegram bot.
#pragma once

#include "handlers/middleware/page_auth.hpp"

namespace coursegate::web_gateway {

// POST /admin/students/{id}/invitation: a link to the bot, shown once to staff who may change the student's sign-in
// methods
async::task<http::response> invite_to_bot_form(gateway& app, http::request& request, const visitor& viewer);

} // namespace coursegate::web_gateway
