#include "domain/gifts/reasons.hpp"

#include <algorithm>
#include <array>

namespace coursegate::rewards::gifts {
namespace {

using texts::say;

struct wording
{
    std::string_view code;
    std::string_view plain;      // for Telegram's refusals, which name no values
    std::string_view compared{}; // with the values that the planner compared
};

constexpr auto wordings = std::to_array<wording>({
    {"refused_by_telegram", say("Telegram has refused the gift.")},
    {"rule_stopped", say("The rule has stopped.")},
    {"before_rule", say("This happened before the rule was made.")},
    {"tried_recently", say("The last try failed. The rule tries again a day after it.")},
    {"catalogue_unknown", say("The bot can't read Telegram's catalogue of gifts just now.")},
    {"gone", say("Telegram no longer sells this gift.")},
    {"no_gift_fits", say("No gift is within the rule's ranges.")},
    {"price_changed", say("The gift's price has changed."),
        say("The gift now costs {needed} ⭐ instead of {allowed} ⭐.")},
    {"limited_for_channel", say("Telegram does not send limited gifts to channels.")},
    {"sold_out", say("The gift is sold out.")},
    {"earlier_unsettled", say("The same gift is still on its way to this receiver.")},
    {"over_person_limit", {},
        say("This would be gift number {needed} for one person, and the rule allows {allowed}.")},
    {"over_total_limit", {},
        say("The rule would have spent {needed} ⭐ in all, and its limit is {allowed} ⭐.")},
    {"over_day_limit", {},
        say("The rule would have spent {needed} ⭐ in 24 hours, and its limit is {allowed} ⭐.")},
    {"over_limit", say("The bot has reached the school's daily limit for gifts."),
        say("The bot would have spent {needed} ⭐ in 24 hours, and the school's limit is {allowed} ⭐.")},
    {"balance_unknown", say("The bot can't read its balance just now, so it buys nothing.")},
    {"not_enough_stars", say("The bot has too few Stars."),
        say("The gift costs {needed} ⭐, and the bot has {allowed} ⭐ left.")},
    {"kept_for_refunds", {},
        say("The gift costs {needed} ⭐, and a rule may spend {allowed} ⭐: the rest is kept for refunds.")},
    {"never_met", say("The student has not opened the bot in Telegram yet.")},
    {"bot_limit_reached", say("Telegram sells this bot no more of this gift.")},
    {"receiver_declines", say("The receiver accepts no gifts.")},
    {"not_in_their_country", say("Gifts are not available in the receiver's country.")},
    {"not_in_channel", say("The bot is not a member of the channel.")},
    {"text_refused", say("Telegram has refused the gift's text.")},
    {"unknown", say("Telegram did not say whether the gift was paid for.")},
    {"not_sent", say("The bot could not reach Telegram for a day.")},
    {"not_your_stars", say("The rule's author may no longer spend this bot's Stars.")},
});

} // namespace

std::vector<std::string_view> reason_codes()
{
    std::vector<std::string_view> out;
    for (const auto& w : wordings)
        out.push_back(w.code);
    return out;
}

texts::phrase sentence_of(const reason& why)
{
    const auto found = std::ranges::find(wordings, why.code, &wording::code);
    const auto& w = found == wordings.end() ? wordings.front() : *found;
    if (!why.needed || !why.allowed || w.compared.empty())
        return {w.plain};
    return {w.compared, {{"needed", std::to_string(*why.needed)}, {"allowed", std::to_string(*why.allowed)}}};
}

} // namespace coursegate::rewards::gifts
