// Chooses the channel for a notice, and stores the notice.
#pragma once

#include "handlers/conversation/turn.hpp"
#include "handlers/notices/notice_text.hpp"
#include "handlers/notices/quiet_hours.hpp"
#include "storage/notices.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

std::optional<quiet_hours> quiet_hours_of(const listener& who);

// Chooses a student's channel: a bot's name, an empty string for mail, or nullopt for none.
class channels
{
public:
    channels(db::transaction& tx, const tools& with, const listener& who, bool has_mail);

    // Without a course any bot will do. `tried_telegram`: Telegram has already refused the notice.
    std::optional<std::string> channel_for(std::optional<std::int64_t> course_id, bool tried_telegram) const;

private:
    const std::vector<bot>& bots_;
    std::vector<std::string> reach_;
    bool by_mail_;
};

// Stores `n` for this person as a message of the bot that `n` names, or else as a letter. Runs in the
// caller's transaction. `below` are further messages, which only Telegram gets.
void write_down(db::transaction& tx, const listener& who, new_notice n, message by_telegram,
    letter_text by_mail, std::vector<message> below = {});

} // namespace coursegate::telegram_bot
