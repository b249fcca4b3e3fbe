// Stored data of our bots: their identity at Telegram, the profile sent there, and the polling offset.
#pragma once

#include "domain/bot.hpp"

#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct known_bot
{
    std::string name;
    std::int64_t id = 0;
    std::string username;
    std::string profile_digest; // digest of the profile last sent to Telegram
};

// Marks `bots` as configured. Deletes bots that no instance has had in its settings for three days; their
// waiting messages are dropped, and the recipients are notified by another channel. Call it every ten
// minutes: after 25 minutes a bot counts as gone for alarms and for billing.
void purge_removed_bots(db::transaction& tx, const std::vector<bot>& bots);
// Stores which courses each bot serves, from the current settings. Billing finds a bot's owner by them.
void save_bot_courses(db::transaction& tx, const std::vector<bot>& bots);

std::vector<known_bot> list_known_bots(db::transaction& tx);
// The language that most of the staff read; Russian while there are none.
std::string find_school_language(db::transaction& tx);
void save_bot(db::transaction& tx, const known_bot& bot);

// The offset for getUpdates; 0 for a bot that was never polled.
std::int64_t load_poll_offset(db::transaction& tx, const std::string& bot);
// Call after a successful response, in the transaction that stores all updates below `offset`.
void save_poll_offset(db::transaction& tx, const std::string& bot, std::int64_t offset);

} // namespace coursegate::telegram_bot
