// The ▶ button: one tap from a message to a playing video.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::telegram_bot {

// Set `names_course` if several of the student's courses have the lesson; the link then names the course.
button play_button(const bot_context& ctx, std::int64_t course_id, std::int64_t lesson_id, bool names_course,
    std::string text);

button all_videos_button(const bot_context& ctx, const texts::localizer& tr);

// Plays the video of the order that the student should watch next, or else its first one, even if that is still being
// unlocked. Nullopt: the order has no video.
std::optional<button> first_play_button(db::transaction& tx, const bot_context& ctx,
    const texts::localizer& tr, const base::uuid& user_id, const std::string& order_id);

} // namespace coursegate::telegram_bot
