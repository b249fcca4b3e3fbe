#include "domain/gifts/skip_reasons.hpp"

#include <string>
#include <string_view>

namespace coursegate::rewards::gifts {
namespace {

using texts::msg;

struct reason_message
{
    std::string_view plain;         // for Telegram's rejections, which name no values
    std::string_view with_values{}; // with the values that the planner compared
};

reason_message message_of(reason_code code)
{
    switch (code) {
    case reason_code::rule_stopped:
        return {msg("The rule has stopped.")};
    case reason_code::before_rule:
        return {msg("This happened before the rule was created.")};
    case reason_code::tried_recently:
        return {msg("The last attempt failed. The rule retries after 24 hours.")};
    case reason_code::catalog_unknown:
        return {msg("The bot cannot load the Telegram gift catalog right now.")};
    case reason_code::gone:
        return {msg("Telegram no longer sells this gift.")};
    case reason_code::no_gift_fits:
        return {msg("No gift matches the price and supply filters of this rule.")};
    case reason_code::price_changed:
        return {msg("The gift price has changed."),
            msg("The gift now costs {needed} ⭐ instead of {allowed} ⭐.")};
    case reason_code::limited_for_channel:
        return {msg("Telegram does not allow sending limited-edition gifts to channels.")};
    case reason_code::sold_out:
        return {msg("This Telegram gift is sold out.")};
    case reason_code::earlier_unsettled:
        return {msg("The same gift is already being sent to this recipient.")};
    case reason_code::over_person_limit:
        return {
            {}, msg("This would be gift number {needed} for this person, but the rule allows {allowed} per "
                    "person.")};
    case reason_code::over_total_limit:
        return {{}, msg("The rule would spend {needed} ⭐ in total, over its limit of {allowed} ⭐.")};
    case reason_code::over_day_limit:
        return {{}, msg("The rule would spend {needed} ⭐ in 24 hours, over its limit of {allowed} ⭐.")};
    case reason_code::over_limit:
        return {msg("The bot has reached the daily gift limit for this school."),
            msg("The bot would spend {needed} ⭐ in 24 hours, over the school limit of {allowed} ⭐.")};
    case reason_code::balance_unknown:
        return {msg("The bot cannot check its balance right now, so purchases are paused.")};
    case reason_code::not_enough_stars:
        return {msg("The bot does not have enough Stars."),
            msg("The gift costs {needed} ⭐, but the bot has {allowed} ⭐ left.")};
    case reason_code::kept_for_refunds:
        return {{},
            msg("The gift costs {needed} ⭐, but rules can spend only {allowed} ⭐. The rest is reserved for "
                "refunds.")};
    case reason_code::no_chat_with_bot:
        return {msg("The student has not started the bot in Telegram yet.")};
    case reason_code::bot_limit_reached:
        return {msg("The bot has reached the Telegram purchase limit for this gift.")};
    case reason_code::receiver_declines:
        return {msg("The recipient does not accept gifts.")};
    case reason_code::not_in_their_country:
        return {msg("Gifts are not available in the recipient's country.")};
    case reason_code::not_in_channel:
        return {msg("The bot is not a member of the channel.")};
    case reason_code::text_refused:
        return {msg("Telegram rejected the gift message.")};
    case reason_code::unknown:
        return {msg("Telegram did not confirm whether the gift was paid for.")};
    case reason_code::not_sent:
        return {msg("The bot could not reach Telegram for 24 hours.")};
    case reason_code::not_your_stars:
        return {msg("The rule creator no longer has permission to spend Stars from this bot.")};
    case reason_code::refused_by_telegram:
        break;
    }
    return {msg("Telegram rejected the gift.")};
}

} // namespace

texts::phrase describe_skip_reason(const reason& reason)
{
    const auto entry = message_of(reason.code);
    if (!reason.needed || !reason.allowed || entry.with_values.empty())
        return {entry.plain};
    return {entry.with_values,
        {{"needed", std::to_string(*reason.needed)}, {"allowed", std::to_string(*reason.allowed)}}};
}

} // namespace coursegate::rewards::gifts
