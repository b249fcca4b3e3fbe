// gift_status_changed: a wanted gift is done, refused, unknown or not done. telegram.v_gift_calls holds the outcome;
// the event only tells readers to check it, and comes again when the outcome changes. Published by
// telegram-bot, in the transaction that stores the outcome; read by rewards, which acts on it.
#pragma once

#include "coursegate/events/field_codec.hpp"

namespace coursegate::events {

struct gift_status_changed
{
    static constexpr std::string_view type = "gift_status_changed";
    static constexpr int version = 1;

    base::uuid purchase_id{};

    std::string subject() const { return "gift/" + base::to_string(purchase_id); }
    void list(auto& members) { members.uuid("purchase_id", purchase_id); }
};

// The values of telegram.v_gift_calls.reason.
namespace gift_reason {

// With the state 'refused':
inline constexpr std::string_view not_enough_stars = "not_enough_stars";
inline constexpr std::string_view sold_out = "sold_out";
inline constexpr std::string_view bot_limit_reached = "bot_limit_reached"; // Telegram's limit for one buyer
inline constexpr std::string_view gone = "gone";                           // not in the bot's list any more
inline constexpr std::string_view receiver_declines = "receiver_declines";
inline constexpr std::string_view not_in_their_country = "not_in_their_country";
inline constexpr std::string_view no_chat_with_bot =
    "no_chat_with_bot"; // also: the account has no Telegram, or is gone
inline constexpr std::string_view not_in_channel = "not_in_channel";
inline constexpr std::string_view price_changed = "price_changed";
inline constexpr std::string_view text_refused = "text_refused";
inline constexpr std::string_view refused_by_telegram =
    "refused_by_telegram";                                   // `detail` has Telegram's message
inline constexpr std::string_view over_limit = "over_limit"; // GIFTS_MAX_STARS_PER_DAY

// With the state 'unknown', and with 'not_completed' once the list of transactions has shown that nothing was paid.
inline constexpr std::string_view unknown = "unknown";
// With the state 'not_completed': no call could be made for a day (Telegram unreachable, the bot gone).
inline constexpr std::string_view not_sent = "not_sent";

} // namespace gift_reason

} // namespace coursegate::events
