// The send queue as the sender sees it: what may be sent now, and its outcome.
//
// A message is marked `sending` before the call. Crash before that: the message still waits, and any instance sends
// it. Crash after that, before the response is stored: delivery is unknown. When the claim expires, the message counts
// as `unconfirmed` and is sent again only if a duplicate is harmless (outgoing_messages.hpp).
#pragma once

#include "domain/rate_limits.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

struct outgoing_message
{
    std::int64_t id = 0;
    std::int64_t chat_id = 0;
    int priority = 0;                   // a message_priority
    std::string body;                   // JSON parameters, without chat_id and message_id
    std::int64_t edited_message_id = 0; // Telegram's id of the message to edit; 0: a new message
    bool is_edit_by_key = false;        // the message to edit was named by our key
    bool resend_if_unconfirmed = false;
    int attempt_count = 0;
    bool may_have_arrived = false;           // an earlier try may have arrived
    std::chrono::microseconds send_delay{0}; // delay until its slot in the bot's rate limit
    std::string key{};                       // our key; set only with a secret_ciphertext
    std::string secret_ciphertext{};         // see decrypt_message_secret

    bool is_edit() const { return edited_message_id != 0; }
};

struct claimed_batch
{
    std::vector<outgoing_message> messages;
    // When to look for more messages if no wake-up comes earlier.
    std::chrono::microseconds next_check{0};
};

// Longer than a call and the wait before it.
inline constexpr std::chrono::seconds send_claim_duration{20};

// Claims at most one message per chat, in priority order, within the rate limits of the bot and the chats. Only one
// instance at a time claims for a bot, so that all instances together keep the limits.
claimed_batch claim_due_messages(db::transaction& tx, const std::string& bot, const std::string& claim_owner,
    std::size_t limit, const rate_limits& limits);

// For other queues that share the bot's rate limit. Locks the bot's allowance and returns how many calls it has
// capacity for now, up to `limit`. The capacity reserved for replies (reply_lookahead) is left out.
std::size_t lock_bot_capacity(
    db::transaction& tx, const std::string& bot, const rate_limits& limits, std::size_t limit);
void consume_bot_capacity(
    db::transaction& tx, const std::string& bot, const rate_limits& limits, std::size_t calls);

// Column: telegram.messages.state.
BOOST_DEFINE_ENUM_CLASS(message_state, waiting, sending, sent, refused, unconfirmed, dropped)

struct send_outcome
{
    std::int64_t id = 0;
    message_state state = message_state::waiting; // waiting: it is tried again
    std::int64_t message_id = 0;
    std::string failure;              // Telegram's error text
    bool counts_as_attempt = false;   // counts against sender_settings::max_attempts
    bool is_delivery_unknown = false; // the message may or may not have arrived
    bool resend_as_new = false;       // the message to edit is gone: send a new message
    bool is_edit_by_key = false;      // copied from `outgoing_message`
    std::int64_t chat_id = 0;         // the new chat id; 0: unchanged
};
void record_send_outcomes(
    db::transaction& tx, const std::string& claim_owner, const std::vector<send_outcome>& outcomes);

// Pause a chat or a bot after a rate limit or a failed try. A pause is only ever extended, never shortened.
void pause_chat(
    db::transaction& tx, const std::string& bot, std::int64_t chat_id, std::chrono::milliseconds pause);
void pause_bot(db::transaction& tx, const std::string& bot, std::chrono::milliseconds pause);

// Releases the claim owner's claimed messages, except those `in_flight`.
void release_message_claims(db::transaction& tx, const std::string& bot, const std::string& claim_owner,
    const std::vector<std::int64_t>& in_flight);

// Settles messages whose claim expired because their instance ended. Returns how many.
int recover_orphaned_messages(db::transaction& tx);

// Postpones waiting notifications whose recipient's quiet hours have begun, and drops notifications that have expired.
void apply_quiet_hours_and_expiry(db::transaction& tx);

struct queue_size
{
    int priority = 0;
    std::int64_t waiting = 0;
    std::chrono::seconds oldest{0};
};
std::vector<queue_size> queue_sizes_by_priority(db::transaction& tx);

void purge_old_messages(db::transaction& tx);

extern const db::due_condition message_is_pending;

} // namespace coursegate::telegram_bot
