#include "storage/chat_reachability.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::telegram_bot {
namespace {

// Telegram gives groups and channels negative chat ids.
constexpr db::statement upsert_unreachable_chat{"telegram.upsert_unreachable_chat",
    "insert into chats as c (bot, chat_id, is_group, unreachable_at) values ($1, $2::bigint, $2::bigint < 0, now())"
    " on conflict (bot, chat_id) do update set unreachable_at = coalesce(c.unreachable_at, now())"};

constexpr db::statement drop_waiting_messages{"telegram.drop_waiting_messages",
    "update messages set state = 'dropped', done_at = now(), failure = 'the chat is gone'"
    " where bot = $1 and chat_id = $2 and done_at is null and state = 'waiting'"};

constexpr db::statement upsert_reachable_chat{"telegram.upsert_reachable_chat",
    "insert into chats (bot, chat_id, is_group) values ($1, $2::bigint, $2::bigint < 0)"
    " on conflict (bot, chat_id) do update set unreachable_at = null"};

constexpr db::statement upsert_migrated_chat{"telegram.upsert_migrated_chat",
    "insert into chats (bot, chat_id, is_group, migrated_to_chat_id) values ($1, $2, true, $3)"
    " on conflict (bot, chat_id) do update set migrated_to_chat_id = excluded.migrated_to_chat_id"};

constexpr db::statement redirect_waiting_messages{"telegram.redirect_waiting_messages",
    "update messages set chat_id = $3"
    " where bot = $1 and chat_id = $2 and done_at is null and state = 'waiting'"};

constexpr db::statement call_move_channel{"telegram.call_move_channel", "select move_channel($1, $2)"};

} // namespace

void mark_chat_unreachable(db::transaction& tx, const std::string& bot, std::int64_t chat_id)
{
    tx.exec(upsert_unreachable_chat, bot, chat_id);
    tx.exec(drop_waiting_messages, bot, chat_id);
}

void mark_chat_reachable(db::transaction& tx, const std::string& bot, std::int64_t chat_id)
{
    tx.exec(upsert_reachable_chat, bot, chat_id);
}

void migrate_chat(db::transaction& tx, const std::string& bot, std::int64_t from, std::int64_t to)
{
    tx.exec(upsert_migrated_chat, bot, from, to);
    mark_chat_reachable(tx, bot, to);
    tx.exec(redirect_waiting_messages, bot, from, to);
    tx.exec(call_move_channel, from, to);
}

} // namespace coursegate::telegram_bot
