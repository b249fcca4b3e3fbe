// The ledger of gifts: one row for each purchase, from the request to its outcome. The migration draws the states.
// Each change that rewards must know of publishes gift_status_changed in the same transaction.
#pragma once

#include "integrations/rewards/domain/gift.hpp"

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/events/gift_requested.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// Idempotent: a purchase is stored once.
void enqueue_gift(db::transaction& tx, const events::gift_requested& event);

struct pending_gift
{
    base::uuid purchase_id{};
    std::string bot;
    std::optional<std::int64_t> telegram_id{}; // of the person, as the account has it now
    std::optional<std::string> channel{};
    std::string gift_id;
    std::int64_t stars = 0;
    std::string message;
};
// The oldest gift of these bots that may be sent now: its bot has no call in flight and is not paused, and no earlier
// call for the same gift and receiver has an unknown outcome.
std::optional<pending_gift> next_pending_gift(db::transaction& tx, const std::vector<std::string>& bots);

// Records the intent to call sendGift. The caller may make that call, once, only if this returns true and has
// committed. False: another call came first; an unmatched transaction shows that the receiver already has this gift,
// which is then done; or the gift is rejected because the bot would spend more than `max_stars` in a day.
bool begin_gift_call(db::transaction& tx, const pending_gift& gift, std::int64_t bot_id, std::int64_t chat_id,
    std::int64_t max_stars);

// Stores a rejection or a pause that was found before the intent. False: the gift no longer waits, and nothing is
// stored.
bool defer_or_reject_gift(db::transaction& tx, const base::uuid& purchase_id, const gift_outcome& outcome);
// Stores what the call gave, unless the list of transactions has settled it first.
void record_gift_call_result(db::transaction& tx, const base::uuid& purchase_id, const gift_outcome& outcome);

// Calls older than `max_duration` become unknown, because their process has died. Gifts that have waited for a
// day become not_completed. Returns how many calls are unknown.
std::int64_t expire_gift_calls(db::transaction& tx, std::chrono::seconds max_duration);

// ---- The list of transactions ----

struct gift_cursor
{
    std::int64_t bot_id = 0;     // Telegram's
    int transactions_offset = 0; // how many have been read
};
// Returns the bot's cursor. A new cursor starts where the reading of payments stands. `bot_id` is that of the caller's
// token. nullopt: the bot's id has not been fetched yet, or the name is stored with another bot's id.
std::optional<gift_cursor> open_gift_cursor(db::transaction& tx, const std::string& bot, std::int64_t bot_id);
// Moves the cursor by `count`, and gives each transaction to the oldest call that awaits one for this receiver
// and gift; that call is done. False: another reader has moved the cursor, and nothing is stored.
bool match_gift_transactions(
    db::transaction& tx, const gift_cursor& from, int count, const std::vector<paid_gift>& paid);
// Call after the list was read to its end, by a reading that began at `started_at`. Unknown calls that were 15 minutes
// old by then become not_completed.
void mark_missing_gifts_unpaid(
    db::transaction& tx, std::int64_t bot_id, std::chrono::steady_clock::time_point started_at);

// The bots with an unknown call, or with a call that was settled within `within` and has no transaction yet.
std::vector<std::string> bots_with_unconfirmed_gifts(db::transaction& tx, std::chrono::seconds within);
// A day after a call was settled its transaction is no longer awaited, and the receiver's Telegram id is erased.
void expire_unconfirmed_gifts(db::transaction& tx);

extern const db::due_condition gift_is_unsettled;

} // namespace coursegate::telegram_bot
