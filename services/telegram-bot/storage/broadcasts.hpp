// telegram.broadcasts: author, text, audience and progress. It is also the permanent record: a sent broadcast
// is never changed or deleted, except that its list of recipients is deleted after 30 days.
#pragma once

#include "domain/broadcast.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct broadcast
{
    base::uuid id{};
    std::string bot;
    std::int64_t course_id = 0;
    std::string course_title;
    audience to{};
    std::string text; // plain
    base::uuid written_by{};
    std::string author;          // the author's e-mail; empty: the account is gone
    std::int64_t chat_id = 0;    // the author's chat, for progress reports
    std::int64_t message_id = 0; // the message that shows the progress

    std::string state = "draft"; // confirmed, running, stopping, done, stopped
    int recipients = 0;
    int queued = 0;      // the first N recipients are in the ledger or were skipped
    int all_settled = 0; // the first N recipients have a known outcome
    int sent = 0;
    int gone = 0;      // have blocked the bot
    int declined = 0;  // wanted no more notices when their turn came
    int failed = 0;    // refused by Telegram, or delivery is unknown
    int withdrawn = 0; // stopped before their turn
    base::time_point created_at{};

    bool is_under_way() const { return state == "confirmed" || state == "running" || state == "stopping"; }
    int settled() const { return sent + gone + declined + failed + withdrawn; }
};

inline constexpr const char* broadcasts_topic = "telegram.broadcasts"; // transaction::wake_after_commit

// Counts students who have a chat with the bot and want notices in Telegram. Excludes students who have left
// the course or whose access has ended.
int count_audience(db::transaction& tx, const std::string& bot, std::int64_t course_id, const audience& a);

// Stores a draft, and deletes the author's drafts that are older than a day.
void draft_broadcast(db::transaction& tx, const broadcast& b);
std::optional<broadcast> find_broadcast(db::transaction& tx, const base::uuid& id);
// Newest first, drafts left out; `courses`: of these only.
std::vector<broadcast> last_broadcasts(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses, int most);

// Confirms a draft. Changes nothing if the broadcast is no longer a draft, because a button can be pressed
// twice. Starts and stops are written to the audit log.
void start_broadcast(db::transaction& tx, const broadcast& b, std::int64_t message_id);
// Stops the broadcast on behalf of `by`. Messages that the sender has not claimed are dropped in the same
// transaction.
void stop_broadcast(db::transaction& tx, const broadcast& b, const base::uuid& by);
// Also drops messages that returned to the ledger since the stop, after a rate limit or an outage of
// Telegram.
void withdraw_messages(db::transaction& tx, const broadcast& b);

// For the broadcaster.
std::vector<base::uuid> broadcasts_under_way(db::transaction& tx);
// Locks the broadcast's row until the transaction ends; nullopt if the broadcast is over.
std::optional<broadcast> take_up_broadcast(db::transaction& tx, const base::uuid& id);

// Freezes a confirmed broadcast's current audience as its recipients. Takes a second for 50,000, so it does
// not run in a turn.
void fix_recipients(db::transaction& tx, broadcast& b);

struct in_ledger
{
    int waiting = 0; // messages that have not gone out
    int ready = 0;   // those that may go out now: due, and the chat is not paused
};
// Adds to `b` the outcomes of its messages since the last call.
in_ledger settle_broadcast(db::transaction& tx, broadcast& b);

struct recipient
{
    std::int64_t chat_id = 0;
    std::optional<int> quiet_from, quiet_to; // minutes since midnight, by the clock of `time_zone`
    std::string time_zone;
};
// Of the next `most` recipients, returns those who still want notices, and moves b.queued past all of them.
// The caller must add their messages to the ledger in the same transaction, under broadcast_key.
std::vector<recipient> next_recipients(db::transaction& tx, broadcast& b, int most);
std::string broadcast_key(const base::uuid& id, std::int64_t chat_id);

// Stores the broadcast's state and progress.
void keep_broadcast(db::transaction& tx, const broadcast& b);
// Counts a progress report to the author and returns its number; nullopt if the last report was too recent.
std::optional<int> tell_again(db::transaction& tx, const base::uuid& id, bool at_once);

// Deletes one batch of recipients of broadcasts older than 30 days. Returns whether there may be more.
bool forget_recipients(db::transaction& tx);

} // namespace coursegate::telegram_bot
