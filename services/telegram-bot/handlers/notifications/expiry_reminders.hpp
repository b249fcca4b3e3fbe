// Access expiry reminders: sent once per end date to each person with an unlocked video in the course.
#pragma once

#include "handlers/conversation/update_context.hpp"

#include <optional>

namespace coursegate::telegram_bot {

// Reminds one page of accounts, which starts after the cursor `after`. Returns the next cursor, or nullopt after the
// last page. A person in quiet hours is reminded in a later round. A crash before the commit changes nothing; after it,
// any instance sends the queued messages and emails.
std::optional<base::uuid> send_expiry_reminders(
    db::transaction& tx, const bot_context& ctx, bool has_mail, const std::optional<base::uuid>& after);

} // namespace coursegate::telegram_bot
