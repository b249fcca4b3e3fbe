// Bots buy gifts for people and channels.
#include "domain/telegram/messenger.hpp"

#include "coursegate/base/encoding.hpp"
#include "domain/telegram/api_error.hpp"

#include <algorithm>

namespace coursegate::sandbox::telegram {
namespace {

constexpr int max_gift_text_length = 128; // characters

void check_stock(const gift& gift, const bot& bot)
{
    if (!gift.hidden_as.empty())
        throw bad_request("STARGIFT_INVALID");
    if (gift.total > 0 && gift.remaining == 0)
        throw bad_request("STARGIFT_USAGE_LIMITED");
    if (gift.per_user_limit > 0 && gift.remaining_for(bot.id) <= 0)
        throw bad_request("STARGIFT_USER_USAGE_LIMITED");
}

} // namespace

std::int64_t gift::remaining_for(std::int64_t bot) const
{
    const auto at = bought.find(bot);
    return per_user_limit - (at == bought.end() ? 0 : at->second);
}

bool gift::is_listed_for(std::int64_t bot) const
{
    return hidden_as.empty() && (total == 0 || remaining > 0) &&
           (per_user_limit == 0 || remaining_for(bot) > 0);
}

std::vector<gift> default_gifts()
{
    return {{"5170145012310081615", "💝", 15}, {"5170233102089322756", "⭐", 15},
        {"5170250947678437525", "🎁", 25}, {"5168043875654172773", "🏆", 100},
        {"5170521118301225164", "💎", 100}, {"5922558454332916696", "🎓", 50, 25, 5000, 1204}};
}

void messenger::check_gift_receiver(bot& bot, const bought_gift& order)
{
    if (order.receiver < 0) {
        if (!member_of(*find_group(order.receiver), bot.id).is_in_chat())
            throw forbidden("bot is not a member of the channel chat");
        if (order.gift.total > 0)
            throw bad_request("STARGIFT_PEER_INVALID");
        return;
    }
    const auto* const person = find_account(order.receiver);
    if (person == nullptr || person->is_bot || person->is_deactivated)
        throw bad_request("user not found");
    if (find_chat(person->id, bot) == nullptr && !shares_group(person->id, bot))
        throw bad_request("Have no access to the gift receiver");
    if (person->gifts == gift_acceptance::declined)
        throw bad_request("USER_DISALLOWED_STARGIFTS");
    if (person->gifts == gift_acceptance::unavailable)
        throw bad_request("USER_GIFT_UNAVAILABLE");
}

void messenger::send_gift(bot& bot, const std::string& gift_id, bought_gift order)
{
    const auto offered = std::ranges::find(gifts, gift_id, &gift::id);
    if (offered == gifts.end())
        throw bad_request("STARGIFT_INVALID");
    order.gift = *offered;
    order.gift.stars = offered->stars_at_purchase.value_or(offered->stars);
    check_gift_receiver(bot, order);
    check_stock(*offered, bot);
    if (measure_text(order.text.plain)->code_points > max_gift_text_length)
        throw bad_request("MESSAGE_TOO_LONG");
    if (order.pays_for_upgrade && offered->upgrade_stars == 0)
        throw bad_request("STARGIFT_UPGRADE_UNAVAILABLE");
    if (bot.balance() < order.stars())
        throw bad_request("BALANCE_TOO_LOW");

    offered->stars = order.gift.stars;
    offered->stars_at_purchase.reset();
    offered->remaining -= offered->total > 0 ? 1 : 0;
    ++offered->bought[bot.id];
    order.transaction = "stx" + base::to_hex(base::random_bytes(16));
    const auto bought = std::make_shared<const bought_gift>(std::move(order));
    bot.stars.push_back({{}, bought->receiver, now(), bought});
    if (bought->receiver < 0)
        return;
    message message;
    message.from = bot.id;
    message.gift = bought;
    add_message(ensure_private_chat(accounts_.at(bought->receiver), bot), &bot, std::move(message));
}

} // namespace coursegate::sandbox::telegram
