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

json gift_summary_json(const telegram::gift& g)
{
    return {{"gift", g.id}, {"emoji", g.emoji}, {"stars", g.stars}, {"total", g.total},
        {"remaining", g.remaining}, {"most_for_one", g.per_user_limit}, {"hidden_as", g.hidden_as}};
}

http::response show_gifts(world& w, const http::request& r)
{
    const auto& b = require_bot(w, query_number(r, "bot"));
    auto gifts = json::array(), sent = json::array();
    for (const auto& g : w.messenger.gifts)
        gifts.push_back(gift_summary_json(g));
    std::int64_t spent = 0;
    for (const auto& t : b.stars) {
        if (!t.gift)
            continue;
        spent += t.gift->stars();
        sent.push_back(json{{"transaction", t.gift->transaction}, {"to", t.person}, {"gift", t.gift->gift.id},
            {"stars", t.gift->stars()}, {"text", t.gift->text.plain}, {"at", base::to_iso8601(t.at)}});
    }
    return control_response(json{{"gifts", gifts}, {"balance", b.balance()}, {"spent", spent}, {"sent", sent},
        {"late_calls", b.late_calls.size()}});
}

// Adds a gift, or changes the fields that are given.
http::response put_gift(world& w, const http::request& r)
{
    const auto& id = r.path_parameters.at("gift");
    if (!to_integer(id))
        throw bad_field("gift", "must be a number");
    auto& all = w.messenger.gifts;
    const auto known = std::ranges::find(all, id, &telegram::gift::id);
    auto g = known == all.end() ? telegram::gift{id, "🎁", 15} : *known;
    fields f(r.body);
    g.emoji = f.text("emoji").value_or(g.emoji);
    g.stars = f.integer("stars", 1, max_gift_amount).value_or(g.stars);
    g.stars_at_purchase = f.integer("stars_at_purchase", 1, max_gift_amount);
    g.upgrade_stars = f.integer("upgrade_stars", 0, max_gift_amount).value_or(g.upgrade_stars);
    if (const auto total = f.integer("total", 0, max_gift_amount))
        g.total = g.remaining = *total;
    g.remaining = f.integer("remaining", 0, g.total).value_or(g.remaining);
    g.per_user_limit = f.integer("most_for_one", 0, max_gift_amount).value_or(g.per_user_limit);
    g.hidden_as =
        f.one_of("hidden_as", {"auction", "premium", "locked", "withdrawn", ""}).value_or(g.hidden_as);
    if (const auto encoded = f.text("animation")) {
        const auto bytes = base::from_base64(*encoded);
        if (!bytes)
            throw bad_field("animation", "must be base64");
        g.animation = *bytes;
    }
    g.animation_path = f.text("animation_path").value_or(g.animation_path);
    f.reject_unknown();
    return control_response(gift_summary_json(known == all.end() ? all.emplace_back(g) : *known = g));
}

http::response put_balance(world& w, const http::request& r)
{
    fields f(r.body);
    auto& b = require_bot(w, f);
    const auto stars = f.required_integer("stars", -max_gift_amount, max_gift_amount);
    f.reject_unknown();
    b.granted_stars += stars - b.balance();
    return control_response(json{{"bot", b.id}, {"stars", b.balance()}});
}

// A public channel without an owner, which can get gifts. No bot is notified.
http::response add_channel(world& w, const http::request& r)
{
    fields f(r.body);
    const auto username = f.required_text("username");
    const auto& b = require_bot(w, f);
    const auto has_bot = f.flag("has_bot").value_or(true);
    f.reject_unknown();
    if (w.messenger.find_group("@" + username) != nullptr)
        throw conflict_error("username", "channel already exists");
    auto& c = w.messenger.add_chat(telegram::chat_kind::channel, username, 0);
    c.username = username;
    if (has_bot)
        c.members[b.id] = {telegram::member_status::administrator};
    return control_response(json{{"chat", c.id}, {"username", c.username}}, 201);
}

} // namespace

std::vector<http::route> gift_routes(world& w)
{
    static const std::vector<control_route> all{
        {"GET", "telegram/gifts", show_gifts},
        {"PUT", "telegram/gifts/{gift}", put_gift},
        {"PUT", "telegram/balance", put_balance},
        {"POST", "telegram/channels", add_channel},
    };
    return control_routes(w, all);
}

} // namespace coursegate::sandbox
