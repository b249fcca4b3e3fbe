// Post approval in the bot: pending posts, a preview, and the decision.
//
// A decision button carries the version tag of its preview. A press fetches the preview again, and decides only if the
// tag is the same; publisher then compares revision and facts once more, under the post's lock. After a crash the
// update runs again, finds the post decided, and says so.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include <string_view>

namespace coursegate::telegram_bot {

async::task<response> show_pending_posts(
    bot_context& ctx, const update_context& update, const callback_args& args);
async::task<response> show_post(bot_context& ctx, const update_context& update, const callback_args& args);
async::task<response> prompt_cancel_post(
    bot_context& ctx, const update_context& update, const callback_args& args);
async::task<response> handle_post_decision(
    bot_context& ctx, const update_context& update, const callback_args& args);

// For the first screen of /admin, if any post waits.
async::task<void> add_pending_posts_button(bot_context& ctx, const update_context& update, message& message);
// For the notification that a post waits. Other notifications stay as they are.
void add_show_post_button(const texts::localizer& tr, std::string_view deduplication_key, message& message);

} // namespace coursegate::telegram_bot
