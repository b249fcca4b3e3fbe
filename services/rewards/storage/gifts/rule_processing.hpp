// Processes the gift rules of one bot. It reads states, not events, so a lost or duplicate event changes nothing.
//
// A student who has not started the bot stays pending, and an automatic rule invites them once to start it. Three
// failures in a row, or one unknown outcome, stop a rule and notify its author, even in quiet hours.
#pragma once

#include "storage/gifts/bot_spending_access.hpp"

#include <cstdint>
#include <string_view>

namespace coursegate::rewards::gifts {

inline constexpr std::string_view worker_topic = "gifts"; // for db::pool::on_commit

// Asks for a pass after COMMIT.
void wake_worker(db::transaction& tx);

// Locks the bot, records its catalog and its purchases' outcomes, stops rules that fail, lets automatic rules buy,
// notifies people, and saves pending gifts for Today. An automatic rule has one purchase in progress at a time, so
// that it can be stopped after any. A crash before COMMIT leaves all of this to the next pass.
void process_bot_gifts(db::transaction& tx, const bot& app, std::int64_t max_stars_per_day);

} // namespace coursegate::rewards::gifts
