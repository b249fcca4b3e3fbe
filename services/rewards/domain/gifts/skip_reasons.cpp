#include "domain/gifts/skip_reasons.hpp"

#include <algorithm>
#include <array>

namespace coursegate::rewards::gifts {
namespace {

using texts::msg;

struct reason_message
{
    std::string_view code;
    std::string_view plain;         // for Telegram's rejections, which name no values
    std::string_view with_values{}; // with the values that the planner compared
};

constexpr auto reason_messages = std::to_array<reason_message>({
    {"refused_by_telegram", msg("Telegram rejected the gift.")},
    {"rule_stopped", msg("The rule has stopped.")},
    {"before_rule", msg("This happened before the rule was created.")},
    {"tried_recently", msg("The last attempt failed. The rule retries after 24 hours.")},
    {"catalog_unknown", msg("The bot cannot load the Telegram gift catalog right now.")},
    {"gone", msg("Telegram no longer sells this gift.")},
    {"no_gift_fits", msg("No gift matches the price and supply filters of this rule.")},
    {"price_changed", msg("The gift price has changed."),
        msg("The gift now costs {needed} ⭐ instead of {allowed} ⭐.")},
    {"limited_for_channel", msg("Telegram does not allow sending limited-edition gifts to channels.")},
    {"sold_out", msg("This Telegram gift is sold out.")},
    {"earlier_unsettled", msg("The same gift is already being sent to this recipient.")},
    {"over_person_limit", {},
        msg("This would be gift number {needed} for this person, but the rule allows {allowed} per "
            "person.")},
    {"over_total_limit", {},
        msg("The rule would spend {needed} ⭐ in total, over its limit of {allowed} ⭐.")},
    {"over_day_limit", {},
        msg("The rule would spend {needed} ⭐ in 24 hours, over its limit of {allowed} ⭐.")},
    {"over_limit", msg("The bot has reached the daily gift limit for this school."),
        msg("The bot would spend {needed} ⭐ in 24 hours, over the school limit of {allowed} ⭐.")},
    {"balance_unknown", msg("The bot cannot check its balance right now, so purchases are paused.")},
    {"not_enough_stars", msg("The bot does not have enough Stars."),
        msg("The gift costs {needed} ⭐, but the bot has {allowed} ⭐ left.")},
    {"kept_for_refunds", {},
        msg("The gift costs {needed} ⭐, but rules can spend only {allowed} ⭐. The rest is reserved for "
            "refunds.")},
    {"no_chat_with_bot", msg("The student has not started the bot in Telegram yet.")},
    {"bot_limit_reached", msg("The bot has reached the Telegram purchase limit for this gift.")},
    {"receiver_declines", msg("The recipient does not accept gifts.")},
    {"not_in_their_country", msg("Gifts are not available in the recipient's country.")},
    {"not_in_channel", msg("The bot is not a member of the channel.")},
    {"text_refused", msg("Telegram rejected the gift message.")},
    {"unknown", msg("Telegram did not confirm whether the gift was paid for.")},
    {"not_sent", msg("The bot could not reach Telegram for 24 hours.")},
    {"not_your_stars", msg("The rule creator no longer has permission to spend Stars from this bot.")},
});

} // namespace

std::vector<std::string_view> reason_codes()
{
    std::vector<std::string_view> out;
    for (const auto& w : reason_messages)
        out.push_back(w.code);
    return out;
}

texts::phrase describe_skip_reason(const reason& reason)
{
    const auto found = std::ranges::find(reason_messages, reason.code, &reason_message::code);
    const auto& entry = found == reason_messages.end() ? reason_messages.front() : *found;
    if (!reason.needed || !reason.allowed || entry.with_values.empty())
        return {entry.plain};
    return {entry.with_values,
        {{"needed", std::to_string(*reason.needed)}, {"allowed", std::to_string(*reason.allowed)}}};
}

} // namespace coursegate::rewards::gifts
