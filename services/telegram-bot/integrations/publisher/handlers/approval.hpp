// Approves a post of publisher: the posts that wait, one post as it will look, and the decision.
//
// A deciding button carries the mark of the look that it stood below. The press reads the look again, and decides only if
// the mark is the same; publisher then compares revision and facts once more, under the post's lock. After a crash the
// turn runs again, finds the post decided, and says so.
#pragma once

#include "handlers/conversation/turn.hpp"

#include <string_view>

namespace coursegate::telegram_bot {

async::task<response> show_waiting_posts(tools& with, const turn& t, const callback_words& pressed);
async::task<response> show_post(tools& with, const turn& t, const callback_words& pressed);
async::task<response> offer_cancelling_post(tools& with, const turn& t, const callback_words& pressed);
async::task<response> decide_on_post(tools& with, const turn& t, const callback_words& pressed);

// For the first screen of /admin, if any post waits.
async::task<void> add_waiting_posts_button(tools& with, const turn& t, message& m);
// For the notification that a post waits. Other notifications stay as they are.
void add_show_post_button(const texts::voice& voice, std::string_view fact, message& m);

} // namespace coursegate::telegram_bot
