// The inbox. An update is stored before Telegram may forget it, taken by one instance, and handled in the transaction
// that holds all its effects.
//
// Crash before that commit: the claim expires, and the next claim owner handles the update from the start. Crash after
// it: the update is done. A claim owner that was too slow finds that it has lost the claim, and its result is
// discarded.
#pragma once

#include "storage/outgoing_messages.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct new_update
{
    std::int64_t id = 0;
    std::int64_t chat_id = 0;
    std::string body;                                    // JSON
    std::function<void(db::transaction&)> side_effect{}; // other writes in the same transaction
};

struct stored_updates
{
    std::set<std::int64_t> claimed; // for `claim_owner`, which handles them now
    bool has_unclaimed = false;
};

// An update that is already stored changes nothing. With a `claim_owner`, updates of chats with no backlog are claimed
// at once, which saves a query. Pass a claim owner only if the caller alone stores this bot's updates: with two
// writers, one chat could get two claim owners.
stored_updates store_updates(db::transaction& tx, const std::string& bot,
    const std::vector<new_update>& updates, const std::string& claim_owner = {});

struct pending_update
{
    std::string bot;
    std::int64_t id = 0;
    std::int64_t chat_id = 0;
    std::string body;
    int attempt_count = 0; // failed tries
    base::time_point received_at{};
};

inline constexpr std::chrono::seconds update_claim_duration{20};

// A cursor: each scan continues where the last one ended, so that no chat starves.
struct chat_cursor
{
    std::string bot;
    std::int64_t chat_id = 0;

    bool is_start() const { return bot.empty(); }
};

// Claims updates chat by chat, in order. Skips chats that have a claimed update.
std::vector<pending_update> claim_pending_updates(db::transaction& tx, const std::string& claim_owner,
    const std::vector<std::string>& bots, const chat_cursor& after, int limit);
// Renews the claims of updates that take long.
void renew_update_claims(
    db::transaction& tx, const std::string& claim_owner, const std::vector<pending_update>& updates);
// Retries the update after `pause`. The chat waits for it, and the claim owner's other updates of that chat are
// released.
void postpone_update(db::transaction& tx, const std::string& claim_owner, const pending_update& pending,
    std::chrono::milliseconds pause);
// Releases all of the claim owner's claims.
void release_update_claims(db::transaction& tx, const std::string& claim_owner);

// An update's effects, committed atomically.
struct update_result
{
    std::string bot;
    std::int64_t chat_id = 0;
    std::int64_t update_id = 0;
    std::vector<new_message> messages;
    std::vector<std::function<void(db::transaction&)>> writes; // after the messages are in the send queue
    std::string failure;                                       // set if the update was given up: the reason
};

// Commits the updates. Returns whether one of their chats has more unclaimed updates.
bool commit_update_results(
    db::transaction& tx, const std::string& claim_owner, const std::vector<const update_result*>& results);

struct inbox_size
{
    std::int64_t waiting = 0;
    std::chrono::seconds oldest{0};
};
inbox_size measure_inbox_backlog(db::transaction& tx);

// Deletes updates older than two days: Telegram no longer repeats them, and people no longer ask about them.
void purge_old_updates(db::transaction& tx);

extern const db::due_condition update_is_pending;

} // namespace coursegate::telegram_bot
