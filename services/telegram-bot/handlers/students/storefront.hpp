// The storefront for a user without a course: the courses, their free lessons, and their products. The buttons open
// the Mini App, which makes the account.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "handlers/students/visible_courses.hpp"

#include <cstdint>

namespace coursegate::telegram_bot {

// One paragraph for each of the bot's first courses, and buttons to watch and to buy. There are no buttons if
// nothing is free or for sale, or if `visible` holds the person's own courses. `only_course`: 0 for all.
async::task<message> offers_message(bot_context& ctx, const update_context& update,
    const visible_courses& visible, std::int64_t only_course = 0);

// Puts the buttons of offers_message above those of a menu.
async::task<void> add_offers(bot_context& ctx, const update_context& update, const visible_courses& visible,
    message& menu, std::int64_t only_course = 0);

} // namespace coursegate::telegram_bot
