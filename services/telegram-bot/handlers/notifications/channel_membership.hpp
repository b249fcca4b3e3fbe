// Notifications about channel membership.
#pragma once

#include "handlers/conversation/update_context.hpp"
#include "storage/membership_queue.hpp"

#include "coursegate/events/notification_requested.hpp"

#include <string_view>

namespace coursegate::telegram_bot {

// The prefix of the `deduplication_key` of removal notifications.
inline constexpr std::string_view removal_key_prefix = "channel/";

// Tells a person why their join request is pending, or why they were removed, and how to get access.
void notify_member(db::transaction& tx, const bot_context& ctx, const member_step& step);

// Adds a button for each channel that the recipient has access to but has not joined; with `course_id`, only
// for the channels of that course.
void add_join_buttons(db::transaction& tx, const texts::localizer& tr, const base::uuid& user_id,
    std::optional<std::int64_t> course_id, message& out);

// The same for an email, whose reader may not have linked Telegram yet. With `is_main_action`, the link is set apart as
// a paragraph of its own.
void add_join_instructions(db::transaction& tx, const bot_context& ctx, const texts::localizer& tr,
    const events::notification_requested& notification, bool is_main_action, std::string& email);

} // namespace coursegate::telegram_bot
