// Greets a person who has linked Telegram on the site, and now returns to the chat.
#pragma once

#include "handlers/conversation/update_context.hpp"

namespace coursegate::telegram_bot {

// "Your account is linked, Oleg. …", as HTML.
std::string account_linked_text(const texts::localizer& tr, const std::string& first_name);

// Call it for each `account_linked`; it does nothing unless the person has just linked Telegram on the site. It
// answers the person's own act, so quiet hours and notification settings don't apply. After a crash the event comes
// again, and the send queue deduplicates the message by its key.
void greet_linked_user(db::transaction& tx, const bot_context& ctx, const base::uuid& user_id);

} // namespace coursegate::telegram_bot
