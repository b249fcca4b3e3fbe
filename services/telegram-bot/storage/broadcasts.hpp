// telegram.broadcasts: a message to one student or many, with its author, audience and progress. It is also the
// permanent record: a sent broadcast is never deleted, but its list of recipients is after a year.
#pragma once

#include "domain/broadcast_audience_and_pacing.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"
#include "coursegate/site/audience.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// The column may also hold 'confirmed' and 'running', which broadcast_summary() reads as accepted and sending.
enum class broadcast_state
{
    draft, // the API does not show it
    scheduled,
    accepted, // its recipients are not chosen yet
    sending,
    stopping, // some of its messages are still in a queue
    done,
    stopped,
};
BOOST_DESCRIBE_ENUM(broadcast_state, draft, scheduled, accepted, sending, stopping, done, stopped)

// How the message to one recipient has ended, as broadcast_recipients.outcome stores it.
enum class settled_as
{
    sent,
    gone,     // the recipient has blocked the bot
    declined, // the recipient has no address, or does not want it
    limited,  // over the sender's daily limit
    failed,
    withdrawn,
};
BOOST_DESCRIBE_ENUM(settled_as, sent, gone, declined, limited, failed, withdrawn)

struct broadcast
{
    base::uuid id{};
    std::vector<std::int64_t> courses; // at least one
    std::string course_title;          // of all of them
    audience target_audience{};
    // `target_audience`, as the writer's rights allowed it; nullopt: `target_audience` in `courses`
    std::optional<site::audience> filter{};
    std::optional<base::uuid> student{}; // the recipient of audience::kind::one
    std::string subject;                 // like `text`, as in domain/message_templates.hpp
    std::string text;
    bool is_offer = false; // by email it goes only to people who have agreed to offers
    bool is_automatic = false;
    base::uuid written_by{};     // nil: the admin token
    std::string author;          // the author's email; empty: there is no such account
    std::string bot;             // the bot in which it was written; empty: site or API
    std::int64_t chat_id = 0;    // the author's chat, for progress reports
    std::int64_t message_id = 0; // the message that shows the progress; 0: none

    std::optional<base::time_point> send_at{}; // nullopt: at once

    broadcast_state state = broadcast_state::draft;
    bool has_lost_permissions = false; // it was stopped because its writer may no longer send it
    int recipient_count = 0;
    int queued_count = 0;         // the first N recipients are in a queue or were skipped
    int settled_prefix_count = 0; // the first N recipients have a known outcome
    int sent_count = 0;
    int sent_by_email_count = 0;    // of `sent_count`
    int bot_blocked_count = 0;      // have blocked the bot, and have no other transport
    int opted_out_count = 0;        // unreachable at sending time
    int over_daily_limit_count = 0; // left out by the daily limit
    int failed_count = 0;           // rejected by Telegram or the mail server, or delivery is unknown
    int withdrawn_count = 0;        // stopped before their turn
    base::time_point created_at{};

    bool is_in_progress() const;
    int processed_count() const
    {
        return sent_count + bot_blocked_count + opted_out_count + over_daily_limit_count + failed_count +
               withdrawn_count;
    }
};

inline constexpr const char* broadcasts_topic = "telegram.broadcasts"; // transaction::wake_after_commit

// Stores a draft, and deletes the author's drafts that are older than a day. If the id is a draft's already, only
// `is_offer` changes; if it is a sent broadcast's, nothing does.
void save_broadcast_draft(db::transaction& tx, const broadcast& broadcast);
std::optional<broadcast> find_broadcast(db::transaction& tx, const base::uuid& id);
// Scheduled ones first, then newest first; drafts are left out. `courses`: only broadcasts that concern no other
// course, and for whose audience `viewer_id` has the rights.
std::vector<broadcast> list_recent_broadcasts(db::transaction& tx,
    const std::optional<std::vector<std::int64_t>>& courses, const base::uuid& viewer_id, int limit,
    int skipped = 0);
// Whether the person has the rights that the broadcast's audience needs.
bool has_rights_for_broadcast(db::transaction& tx, const base::uuid& person, const base::uuid& id);

// Accepts or schedules a draft. Returns false and changes nothing if it is no longer a draft, because a button can be
// pressed twice. Starts and stops are written to the audit log, except the starts of automated messages.
bool start_broadcast(db::transaction& tx, const site::actor& by, const broadcast& broadcast);
// Messages that no sender has claimed are dropped in the same transaction.
void stop_broadcast(db::transaction& tx, const site::actor& by, const broadcast& broadcast);
// Also drops messages that returned to their queue since the stop, after a rate limit or an outage.
void cancel_queued_messages(db::transaction& tx, const broadcast& broadcast);

// Lists the broadcasts in progress. The same statement accepts the scheduled ones that are due.
std::vector<base::uuid> list_active_broadcasts(db::transaction& tx);
// Sets the broadcast to "stopping" if its writer has lost a right that it needs. Returns whether it did.
bool stop_if_rights_are_lost(db::transaction& tx, const base::uuid& id);
void record_mail_setup(db::transaction& tx, bool has_server);
// Locks the broadcast's row until the transaction ends; nullopt if the broadcast is over.
std::optional<broadcast> lock_active_broadcast(db::transaction& tx, const base::uuid& id);

struct queue_status
{
    int waiting = 0; // messages that have not gone out
    int ready = 0;   // those that may go out now: due, and the chat is not paused
    // The positions of recipients who have blocked the bot: they need another transport.
    std::vector<std::int64_t> blocked;
};
// Adds to `broadcast` the outcomes of its messages since the last call.
queue_status collect_broadcast_outcomes(db::transaction& tx, broadcast& broadcast);

std::string broadcast_message_key(const base::uuid& id, std::int64_t chat_id);
inline constexpr std::string_view broadcast_kind = "broadcast"; // of an email in the mail queue

// Stores the broadcast's state and progress.
void save_broadcast(db::transaction& tx, const broadcast& broadcast);
// Counts a progress report to the author and returns its number; nullopt if the last report was too recent.
std::optional<int> claim_progress_report_number(db::transaction& tx, const base::uuid& id, bool is_immediate);

// Deletes one batch of recipients of broadcasts older than a year. Returns whether there may be more.
bool purge_old_recipients(db::transaction& tx);

} // namespace coursegate::telegram_bot
