// The parts of a Telegram update that we understand. All of it is user input: escape texts before showing
// them, and trust only `from` for a person's identity.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::telegram_bot {

struct person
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
    std::string charge_id; // Telegram's, once it is paid
};

enum class happened
{
    message, // text, or a contact, a photo, a voice message, …
    pressed, // a button below one of our messages
    blocked, // the bot was blocked, or removed from a group
    unblocked,
    moved,    // a group became a supergroup: `moved_to`
    checkout, // a person wants to pay, and we must answer at once
    paid,
    refunded,
    other, // nothing for us
};

struct update
{
    std::int64_t id = 0;
    happened what = happened::other;
    std::int64_t chat_id = 0; // the person's id if the update has no chat
    bool is_group = false;
    person from;
    std::string text;                 // of a message; empty: it has none
    std::string album;                // the same for messages sent together; empty: sent alone
    std::optional<std::string> phone; // the sender's own number, verified by Telegram; digits only
    std::string query_id;             // the query to answer, for a pressed button or a checkout
    std::string data;                 // of a pressed button; can be forged, so it grants no rights
    std::int64_t message_id = 0;      // the message, or the one with the button
    std::int64_t moved_to = 0;
    telegram_bot::payment payment{}; // of a checkout, payment or refund
};

} // namespace coursegate::telegram_bot
