// The screens in which an author composes and controls a broadcast to many students.
#pragma once

#include "handlers/conversation/update_context.hpp"

namespace coursegate::telegram_bot {

// /broadcast, buttons "cast_…"
async::task<response> handle_broadcast_button(bot_context& ctx, const update_context& update);
// Prompts "cast.…".
async::task<response> handle_broadcast_text(bot_context& ctx, const update_context& update);

} // namespace coursegate::telegram_bot
