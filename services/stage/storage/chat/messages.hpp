// Writes and reads the messages and reactions of a stream's chat. The rules are in 030_chat.sql.
//
// An edge's long poll closes a batch by one conditional update. So nothing runs while nobody watches, and a killed
// instance leaves no lease.
#pragma once

#include "coursegate/base/money.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <nlohmann/json.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::stage {

inline constexpr std::size_t max_message_length = 300; // characters
inline constexpr std::array reaction_kinds{"heart", "clap", "fire", "laugh"};
inline constexpr int max_reactions = 30; // of one kind in one request

// Someone who may watch the show.
struct chat_participant
{
    base::uuid show_id{};
    base::uuid user_id{};
    bool is_staff = false;
};

// Returns the message as batches have it. The same `idempotency_key` with the same text returns the first message
// again. Throws `request_error` naming "text" if the text, a rule of the chat or a limit forbids the message.
nlohmann::json add_chat_message(db::transaction& tx, const chat_participant& by, const std::string& text,
    const base::uuid& idempotency_key);

// Adds a tip's message, once for each order, whatever the chat's rules say. `text` is a cleaned line of at most
// max_message_length characters, and may be empty.
void add_tip_message(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id,
    const base::uuid& order_id, const base::money& amount, const std::string& text, bool is_anonymous);

// `counts` are in the order of reaction_kinds. The same `idempotency_key` counts once. Throws `request_error` as
// add_chat_message().
void add_reactions(db::transaction& tx, const chat_participant& by, const std::vector<std::int64_t>& counts,
    const base::uuid& idempotency_key);

// For a page: {rules, reactions, is_banned, pinned, messages}, with the last 50 messages.
nlohmann::json load_chat_snapshot(db::transaction& tx, const chat_participant& participant);

// For staff: up to `limit` messages after the number `after`, each with `is_hidden`.
std::vector<nlohmann::json> list_messages_after(
    db::transaction& tx, const base::uuid& show_id, std::int64_t after, int limit);

struct batch_poll_result
{
    std::optional<std::string> batch{}; // JSON; nullopt: the batch is still open, or ahead
    bool is_ahead = false;              // the batch before it is not closed either, or there is no such show
};
// Closes a batch if one is due, and returns all batches from `batch_number` on as one. A single statement.
batch_poll_result poll_chat_batch(db::transaction& tx, const base::uuid& show_id, std::int64_t batch_number);

void merge_chat_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to);
// The user's messages lose name and text, and vanish from all pages.
void anonymize_chat_user(db::transaction& tx, const base::uuid& user_id);
// Deletes some chats that began more than a year ago and have been quiet since.
void purge_chats(db::transaction& tx);

} // namespace coursegate::stage
