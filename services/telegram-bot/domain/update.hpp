// The parts of a Telegram update that we understand. All of it is user input: escape texts before showing
// them, and trust only `from` for a person's identity.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::telegram_bot {

struct telegram_user
{
    std::int64_t id = 0; // Telegram's
    std::string first_name;
    std::string last_name;
    std::string username; // without @; may be empty
    std::string language_code;
};

// A payment that a person wants to make, has made, or got refunded.
struct payment
{
    std::string payload;  // of the invoice: billing's payment
    std::string currency; // "XTR": Stars
    std::int64_t amount = 0;
    std::string charge_id;    // Telegram's, once it is paid
    std::int64_t paid_at = 0; // Unix time; a stored update may be a day old when we get it
};

// A channel or group, as an update describes it.
struct chat_info
{
    bool is_channel = false;
    std::string title;
    std::string username; // without @; empty: the chat is private
};

// A user's status in a channel or group after a change.
struct membership
{
    telegram_user user;
    bool is_bot = false;
    bool is_inside = false;
    bool is_admin = false; // an administrator or the owner
    // An administrator's rights. In a group every administrator can post.
    bool can_post = false;
    bool can_invite = false;
    bool can_restrict = false;
};

enum class update_kind
{
    message,        // text, or a contact, a photo, a voice message, …
    button_pressed, // a button below one of our messages
    blocked,        // the bot was blocked, or removed from a channel or group
    unblocked,      // also: the bot was added, or its rights were changed
    chat_updated,   // a channel has a new post, or a group a new title: `chat`
    join_requested, // `from` asks to join a channel or group
    member_changed, // `from` has changed what `member.user` is in a channel or group
    chat_migrated,  // a group became a supergroup: `migrated_to_chat_id`
    checkout,       // a person wants to pay, and we must answer at once
    paid,
    refunded,
    subscription_cancelled, // by the payer, in Telegram's settings: `payment.payload`
    other,                  // nothing for us
};

struct update
{
    std::int64_t id = 0;
    update_kind kind = update_kind::other;
    std::int64_t chat_id = 0; // the person's id if the update has no chat
    bool is_group = false;
    telegram_user from;
    std::string text;                 // of a message; empty: it has none
    std::string album;                // the same for messages sent together; empty: sent alone
    std::optional<std::string> phone; // the sender's own number, verified by Telegram; digits only
    std::string query_id;             // the query to answer, for a pressed button or a checkout
    std::string data;                 // of a pressed button; can be forged, so it grants no rights
    std::int64_t message_id = 0;      // the message, or the one with the button
    std::int64_t migrated_to_chat_id = 0;
    telegram_bot::payment payment{}; // of a checkout, payment or refund
    chat_info chat{};                // if is_group, which holds for channels, too
    membership member{};             // blocked, unblocked: the bot's own; member_changed: a person's
    std::string invite_link{};       // by which somebody asks or has joined; a secret. May be empty
    bool is_caption = false;         // `text` came with a photo or another file
};

} // namespace coursegate::telegram_bot
