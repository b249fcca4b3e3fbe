// Controls Telegram's gifts: the catalogue, channels and bots' balances, and shows what bots have bought.
#include "handlers/control/routes.hpp"
#include "handlers/control/telegram_helpers.hpp"

#include "coursegate/base/encoding.hpp"
#include "domain/string_helpers.hpp"

#include <algorithm>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

constexpr std::int64_t max_gift_amount = 1'000'000'000; // Stars, or units

json gift_summary_json(const telegram::gift& gift)
{
    return {{"gift", gift.id}, {"emoji", gift.emoji}, {"stars", gift.stars}, {"total", gift.total},
        {"remaining", gift.remaining}, {"per_user_limit", gift.per_user_limit},
        {"hidden_as", gift.hidden_as}};
}

http::response show_gifts(world& state, const http::request& request)
{
    const auto& bot = require_bot(state, query_number(request, "bot"));
    auto gifts = json::array(), sent = json::array();
    for (const auto& g : state.messenger.gifts)
        gifts.push_back(gift_summary_json(g));
    std::int64_t spent = 0;
    for (const auto& transaction : bot.stars) {
        if (!transaction.gift)
            continue;
        spent += transaction.gift->stars();
        sent.push_back(json{{"transaction", transaction.gift->transaction}, {"to", transaction.person},
            {"gift", transaction.gift->gift.id}, {"stars", transaction.gift->stars()},
            {"text", transaction.gift->text.plain}, {"at", base::to_iso8601(transaction.at)}});
    }
    return control_response(json{{"gifts", gifts}, {"balance", bot.balance()}, {"spent", spent},
        {"sent", sent}, {"late_calls", bot.late_calls.size()}});
}

// Adds a gift, or changes the fields that are given.
http::response put_gift(world& state, const http::request& request)
{
    const auto& id = request.path_parameters.at("gift");
    if (!to_integer(id))
        throw bad_field("gift", "must be a number");
    auto& all = state.messenger.gifts;
    const auto existing = std::ranges::find(all, id, &telegram::gift::id);
    auto gift = existing == all.end() ? telegram::gift{id, "🎁", 15} : *existing;
    fields body(request.body);
    gift.emoji = body.text("emoji").value_or(gift.emoji);
    gift.stars = body.integer("stars", 1, max_gift_amount).value_or(gift.stars);
    gift.stars_at_purchase = body.integer("stars_at_purchase", 1, max_gift_amount);
    gift.upgrade_stars = body.integer("upgrade_stars", 0, max_gift_amount).value_or(gift.upgrade_stars);
    if (const auto total = body.integer("total", 0, max_gift_amount))
        gift.total = gift.remaining = *total;
    gift.remaining = body.integer("remaining", 0, gift.total).value_or(gift.remaining);
    gift.per_user_limit = body.integer("per_user_limit", 0, max_gift_amount).value_or(gift.per_user_limit);
    gift.hidden_as =
        body.one_of("hidden_as", {"auction", "premium", "locked", "withdrawn", ""}).value_or(gift.hidden_as);
    if (const auto encoded = body.text("animation")) {
        const auto bytes = base::from_base64(*encoded);
        if (!bytes)
            throw bad_field("animation", "must be base64");
        gift.animation = *bytes;
    }
    gift.animation_path = body.text("animation_path").value_or(gift.animation_path);
    body.reject_unknown();
    return control_response(
        gift_summary_json(existing == all.end() ? all.emplace_back(gift) : *existing = gift));
}

http::response put_balance(world& state, const http::request& request)
{
    fields body(request.body);
    auto& bot = require_bot(state, body);
    const auto stars = body.required_integer("stars", -max_gift_amount, max_gift_amount);
    body.reject_unknown();
    bot.granted_stars += stars - bot.balance();
    return control_response(json{{"bot", bot.id}, {"stars", bot.balance()}});
}

// A public channel without an owner, which can get gifts. No bot is notified.
http::response add_channel(world& state, const http::request& request)
{
    fields body(request.body);
    const auto username = body.required_text("username");
    const auto& bot = require_bot(state, body);
    const auto has_bot = body.flag("has_bot").value_or(true);
    body.reject_unknown();
    if (state.messenger.find_group("@" + username) != nullptr)
        throw conflict_error("username", "channel already exists");
    auto& channel = state.messenger.add_chat(telegram::chat_kind::channel, username, 0);
    channel.username = username;
    if (has_bot)
        channel.members[bot.id] = {telegram::member_status::administrator};
    return control_response(json{{"chat", channel.id}, {"username", channel.username}}, 201);
}

} // namespace

std::vector<http::route> gift_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "telegram/gifts", show_gifts},
        {"PUT", "telegram/gifts/{gift}", put_gift},
        {"PUT", "telegram/balance", put_balance},
        {"POST", "telegram/channels", add_channel},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
