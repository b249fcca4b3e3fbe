// The send queue: the messages to send, their outcomes, and the senders' claims. Messages of one chat go out in their
// order; replies go before notifications, and those before broadcasts.
#pragma once

#include "domain/message.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::telegram_bot {

enum class message_priority
{
    reply = 0,
    notification = 1,
    broadcast = 2,
};

struct new_message
{
    std::string bot;
    std::int64_t chat_id = 0;
    std::string key; // idempotency key, unique per bot
    telegram_bot::message_priority priority = telegram_bot::message_priority::reply;
    telegram_bot::message content;
    std::int64_t edited_message_id = 0; // Telegram's id of our message to edit
    // Or the key of that message, which may be unsent; if it never arrives, this one is sent as a new
    // message.
    std::string edited_message_key;
    // Telegram can't be asked whether a message arrived. For a notification, a duplicate is better than a loss; for a
    // broadcast, a loss is better.
    bool resend_if_unconfirmed = true;
    std::optional<base::time_point> not_before{};
    std::string secret_ciphertext{}; // see encrypt_message_secret
};

// Moves the URL of a QR code or a secret button into `secret_ciphertext`; a message with neither is unchanged.
// Set `bot` and `key` first: decryption requires them.
void encrypt_message_secret(new_message& outgoing, const base::keyring* keys);
// The message's JSON as Telegram gets it. Returns nullopt if the secret can't be decrypted because its key is gone.
std::optional<std::string> decrypt_message_secret(const base::keyring* keys, const std::string& bot,
    const std::string& key, const std::string& secret_ciphertext, std::string body);

// Adds messages to the send queue in the caller's transaction; the commit wakes the sender. An edit replaces earlier
// edits of the same message that are still waiting. Throws std::logic_error for a secret that is not encrypted.
void enqueue_messages(db::transaction& tx, const std::vector<new_message>& messages);
// If the message is still unsent at `from`, it waits until `until` (send_queue.hpp, apply_quiet_hours_and_expiry).
void set_quiet_period(
    db::transaction& tx, const new_message& outgoing, base::time_point from, base::time_point until);
// If the message is still unsent at `until`, it is dropped (send_queue.hpp, apply_quiet_hours_and_expiry).
void set_message_expiry(db::transaction& tx, const new_message& outgoing, base::time_point until);

// A topic for transaction::wake_after_commit; append the bot's name.
inline const std::string messages_topic = "telegram.messages/";

struct qr_image
{
    std::string text;
    std::map<std::string, std::string> parameters; // of sendPhoto, without the chat and the photo
};
// Nullopt if the stored body is that of a plain message.
std::optional<qr_image> parse_qr_image(const std::string& body);

} // namespace coursegate::telegram_bot
