// The inbox. An update is stored before Telegram may forget it, taken by one instance, and handled in the
// transaction that holds all its effects.
//
// Crash before that commit: the claim expires, and the next taker handles the update from the start. Crash
// after it: the update is done. A taker that was too slow finds that it has lost the claim, and its turn is
// discarded.
#pragma once

#include "storage/messages.hpp"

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
    std::string body;                             // JSON
    std::function<void(db::transaction&)> also{}; // other writes in the same transaction
};

struct stored
{
    std::set<std::int64_t> taken; // for `taker`, which handles them now
    bool some_wait = false;
};

// An update that is already stored changes nothing. With a `taker`, updates of chats with no backlog are
// claimed at once, which saves a query. Pass a taker only if the caller alone stores this bot's updates: with
// two writers, one chat could get two takers.
stored store_updates(db::transaction& tx, const std::string& bot, const std::vector<new_update>& all,
    const std::string& taker = {});

struct waiting_update
{
    std::string bot;
    std::int64_t id = 0;
    std::int64_t chat_id = 0;
    std::string body;
    int tries = 0; // failed tries
    base::time_point received_at{};
};

inline constexpr std::chrono::seconds update_claim{20};

// A cursor: each scan continues where the last one ended, so that no chat starves.
struct chat_position
{
    std::string bot;
    std::int64_t chat_id = 0;

    bool is_start() const { return bot.empty(); }
};

// Claims updates chat by chat, in order. Skips chats that have a claimed update.
std::vector<waiting_update> take_updates(db::transaction& tx, const std::string& taker,
    const std::vector<std::string>& bots, const chat_position& after, int most);
// Renews the claims of updates that take long.
void keep_updates(db::transaction& tx, const std::string& taker, const std::vector<waiting_update>& all);
// Retries the update after `pause`. The chat waits for it, and the taker's other updates of that chat are
// released.
void postpone_update(
    db::transaction& tx, const std::string& taker, const waiting_update& u, std::chrono::milliseconds pause);
// Releases all of the taker's claims.
void release_updates(db::transaction& tx, const std::string& taker);

// A turn's effects, committed atomically.
struct finished_turn
{
    std::string bot;
    std::int64_t chat_id = 0;
    std::int64_t update_id = 0;
    std::vector<new_message> messages;
    std::vector<std::function<void(db::transaction&)>> writes; // after the messages are in the ledger
    std::string failure;                                       // set if the update was given up: the reason
};

// Commits the turns. Returns whether one of their chats has more unclaimed updates.
bool finish_turns(
    db::transaction& tx, const std::string& taker, const std::vector<const finished_turn*>& all);

struct inbox_size
{
    std::int64_t waiting = 0;
    std::chrono::seconds oldest{0};
};
inbox_size size_of_inbox(db::transaction& tx);

// Deletes updates older than two days: Telegram no longer repeats them, and people no longer ask about them.
void forget_updates(db::transaction& tx);

} // namespace coursegate::telegram_bot
