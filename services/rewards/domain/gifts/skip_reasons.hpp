// The reasons why a gift is not sent, and their messages for pages, notifications and the API.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/texts/phrase.hpp"

#include <cstdint>
#include <optional>

namespace coursegate::rewards::gifts {

// The planner's reasons, and all those of events::gift_reason.
// API: GiftReason.code.
BOOST_DEFINE_ENUM_CLASS(reason_code, refused_by_telegram, rule_stopped, before_rule, tried_recently,
    catalog_unknown, gone, no_gift_fits, price_changed, limited_for_channel, sold_out, earlier_unsettled,
    over_person_limit, over_total_limit, over_day_limit, over_limit, balance_unknown, not_enough_stars,
    kept_for_refunds, no_chat_with_bot, bot_limit_reached, receiver_declines, not_in_their_country,
    not_in_channel, text_refused, unknown, not_sent, not_your_stars)

constexpr reason_code fallback_of(reason_code)
{
    return reason_code::refused_by_telegram;
}

struct reason
{
    reason_code code{};
    // The values that were compared. In Stars, but in gifts for `over_person_limit`.
    std::optional<std::int64_t> needed{}, allowed{};

    bool operator==(const reason&) const = default;
};

texts::phrase describe_skip_reason(const reason& reason);

} // namespace coursegate::rewards::gifts
