// Telegram's gifts as plain values: what a bot can buy, the outcome of a call, and what was paid.
#pragma once

#include "coursegate/events/enums.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::telegram_bot {

struct listed_gift
{
    std::string id; // Telegram's: digits
    std::int64_t stars = 0;
    std::string emoji;
    std::optional<std::int64_t> remaining{}, total{}; // of a limited gift
    std::string thumbnail_file{}, animation_file{};   // ids for getFile; empty: there is none
};

struct gift_outcome
{
    enum class kind
    {
        done,
        refused, // nothing was paid, and a repetition would not help
        later,   // nothing was paid; the bot makes no call for `pause`
        unknown, // Stars may have been paid
    };
    kind status = kind::unknown;
    std::optional<events::gift_reason> reason{}; // nullopt for `done` and `later`
    std::string detail{};                        // Telegram's error text, or the network's
    std::chrono::seconds pause{0};

    std::string_view reason_name() const { return reason ? base::name_of(*reason) : ""; }
};

// A gift in Telegram's list of transactions.
struct paid_gift
{
    std::string transaction_id;
    std::int64_t chat_id = 0; // the person or the channel
    std::string gift_id;
    std::int64_t stars = 0;
};

struct sticker_file
{
    std::string content_type;
    std::string content;
};

} // namespace coursegate::telegram_bot
